/** Tells the user whether the cluster's notifications arrive. */
import { randomUUID } from "node:crypto";
import {
  deliveriesOf,
  isNotifySecret,
  NOTIFY_ROLE,
  NOTIFY_SECRET,
  NOTIFY_TEST,
} from "@sagong/addons/annotations";
import { CLUSTER_ROLES, ifFound, isApiError, type KubeObject, SECRETS } from "@sagong/api";
import { delay, formatCount } from "@sagong/base";
import { CommandError, type Session, withTimeout } from "@sagong/client/session";

const TOO_OLD =
  "these servers are too old to send notifications: run sagong deploy --upgrade-servers";
const TEST_TIMEOUT_MS = 60_000;
const POLL_MS = 500;

/** Warnings for the plan of a release with these objects. */
export async function webhookWarnings(
  session: Session,
  objects: readonly KubeObject[],
): Promise<readonly string[]> {
  if (!objects.some(isNotifySecret)) return [];
  if (await isTooOld(session)) return [TOO_OLD];
  const { calls, namespace } = session;
  const secret = await ifFound(calls.get(SECRETS, { namespace, name: NOTIFY_SECRET }));
  return Object.entries(secret ? deliveriesOf(secret) : {})
    .filter(([, { error }]) => error !== undefined)
    .map(
      ([id, { attempts, error }]) =>
        `the notification ${id} has not arrived after ${formatCount(attempts, "attempt")}: ${error}. To test the webhook: sagong deploy --test-webhook`,
    );
}

/** Lets the cluster send a test message. Rejects with `CommandError` unless the webhook accepts it. */
export async function testWebhook(session: Session): Promise<void> {
  const { calls, clock, namespace } = session;
  if (await isTooOld(session)) throw new CommandError(TOO_OLD);
  const key = { namespace, name: NOTIFY_SECRET };
  const name = randomUUID().slice(0, 8);
  const patch = { metadata: { annotations: { [NOTIFY_TEST]: name } } };
  if (!(await ifFound(calls.patch(SECRETS, key, { type: "merge", patch }))))
    throw new CommandError(
      `namespace ${namespace} has no webhook: add x-notify to the Compose file, and run sagong deploy`,
    );
  const message = (): string => "the cluster has not sent the test message: see sagong why";
  await withTimeout(session, { ms: TEST_TIMEOUT_MS, message }, async (signal) => {
    for (;;) {
      const delivery = deliveriesOf(await calls.withSignal(signal).get(SECRETS, key))[
        `test/${name}`
      ];
      if (delivery?.error !== undefined) throw new CommandError(delivery.error);
      if (delivery) return;
      await delay(clock, POLL_MS, signal);
    }
  });
}

async function isTooOld({ calls }: Session): Promise<boolean> {
  try {
    return !(await ifFound(calls.get(CLUSTER_ROLES, { name: NOTIFY_ROLE })));
  } catch (error) {
    if (isApiError(error, "Forbidden")) return false; // A member of a team may not read roles.
    throw error;
  }
}
