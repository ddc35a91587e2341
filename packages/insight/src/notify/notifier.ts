/**
 * Sends each problem of a project to its webhook, and records that on the webhook's Secret.
 *
 * N1 The sender is the instance that the controller manager's Lease names, even if the Lease has
 *    expired. A full store refuses renewals, but also a new holder.
 * N2 A message is sent first and recorded afterwards, so a crash repeats it instead of losing it.
 * N3 A record that the store refuses stays in memory. A new sender leaves the old one time to write it.
 */
import { setMaxListeners } from "node:events";
import { type Deliveries, deliveriesOf, NOTIFIED, NOTIFY_SECRET } from "@sagong/addons/annotations";
import { LEASES, SECRETS } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { Secret } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { ConnectedClient } from "@sagong/client";
import { ApiCalls, startDeadline } from "@sagong/client/objects";
import { RestConnection } from "@sagong/client/rest";
import { messageOf } from "./message.ts";
import { mergeDeliveries, planDeliveries, problemId } from "./plan-deliveries.ts";
import { postMessage } from "./post-message.ts";
import { type CheckContext, readProblems, readServers } from "./read-problems.ts";
import type { Server } from "./server-problems.ts";

export interface NotifierDependencies extends Pick<
  ConnectedClient,
  "config" | "currentCertificate"
> {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default: `postMessage`. */
  readonly post?: typeof postMessage;
}

const LEASE = { namespace: "kube-system", name: "kube-controller-manager" };
/** Longer than the interval of the checks (N3). */
const TAKEOVER_MS = 20_000;
const CHECK_TIMEOUT_MS = 30_000;
const POST_TIMEOUT_MS = 10_000;

export class Notifier {
  readonly #identity: string;
  readonly #dependencies: NotifierDependencies;
  readonly #connection: RestConnection;
  /** Records that are not stored yet, by namespace. */
  readonly #unsaved = new Map<string, Deliveries>();
  #checking: AbortController | undefined;

  constructor(identity: string, dependencies: NotifierDependencies) {
    this.#identity = identity;
    this.#dependencies = dependencies;
    this.#connection = new RestConnection(dependencies.config, dependencies);
  }

  /** Checks each project once. Calls must not overlap. */
  async check(namespaces: readonly string[]): Promise<void> {
    const { clock, logger } = this.#dependencies;
    for (const namespace of this.#unsaved.keys())
      if (!namespaces.includes(namespace)) this.#unsaved.delete(namespace);
    const checking = (this.#checking = new AbortController());
    const { signal } = checking;
    setMaxListeners(0, signal); // Each request adds one.
    const timer = clock.schedule(CHECK_TIMEOUT_MS, () => checking.abort(new Error("timeout")));
    const calls = new ApiCalls(this.#connection, {
      onWarning: (text) => logger.debug(text),
      signal,
    });
    const context = { calls, clock, logger, signal };
    try {
      const servers = (await this.#isSender(context)) ? await readServers(context) : undefined;
      const checks = namespaces.map(async (namespace) => {
        try {
          await (servers
            ? this.#notify(namespace, servers, context)
            : this.#handOver(namespace, calls));
        } catch (error) {
          logger.warn("cannot check or record notifications: retrying", {
            namespace,
            error: errorText(error),
          });
        }
      });
      await Promise.all(checks);
    } finally {
      timer.cancel();
    }
  }

  close(): void {
    this.#checking?.abort(new Error("closed"));
    this.#connection.close();
  }

  async #isSender({ calls, clock }: CheckContext): Promise<boolean> {
    const { spec }: Lease = await calls.get(LEASES, LEASE);
    const heldMs = Math.abs(clock.wallMs() - Date.parse(spec?.acquireTime ?? ""));
    return spec?.holderIdentity === this.#identity && heldMs >= TAKEOVER_MS;
  }

  async #notify(
    namespace: string,
    servers: readonly Server[],
    context: CheckContext,
  ): Promise<void> {
    const { calls, clock, logger, signal } = context;
    const { post = postMessage } = this.#dependencies;
    const { items: secrets } = await calls.list(SECRETS, { namespace });
    const webhook: Secret | undefined = secrets.find(
      ({ metadata }) => metadata.name === NOTIFY_SECRET,
    );
    if (!webhook) return;
    const url = Buffer.from(webhook.data?.["webhook"] ?? "", "base64").toString();
    const problems = await readProblems({ namespace, webhook, secrets }, servers, context);
    const known = mergeDeliveries(deliveriesOf(webhook), this.#unsaved.get(namespace) ?? {});
    const { kept, due } = planDeliveries(problems, known, clock.wallMs());
    const deliveries = { ...kept };
    for (const problem of due) {
      const id = problemId(problem);
      const deadline = startDeadline(clock, { ms: POST_TIMEOUT_MS, signal });
      const error = await post(url, messageOf(problem, namespace, secrets), deadline.signal);
      deadline.cancel();
      const attempts = (kept[id]?.attempts ?? 0) + 1;
      deliveries[id] = { attempts, atMs: clock.wallMs(), error };
      if (error === undefined) continue;
      logger.warn("notification was not delivered", { namespace, id, attempts, error });
      break;
    }
    await this.#save(webhook, deliveries, calls);
  }

  async #handOver(namespace: string, calls: ApiCalls): Promise<void> {
    const unsaved = this.#unsaved.get(namespace);
    if (!unsaved) return;
    const webhook = await calls.get(SECRETS, { namespace, name: NOTIFY_SECRET });
    await this.#save(webhook, mergeDeliveries(deliveriesOf(webhook), unsaved), calls);
  }

  async #save(webhook: Secret, deliveries: Deliveries, calls: ApiCalls): Promise<void> {
    const { namespace = "", annotations } = webhook.metadata;
    const text = JSON.stringify(deliveries);
    this.#unsaved.set(namespace, deliveries);
    if (text !== (annotations?.[NOTIFIED] ?? "{}")) {
      const metadata = { ...webhook.metadata, annotations: { ...annotations, [NOTIFIED]: text } };
      await calls.update(
        SECRETS,
        { namespace, name: NOTIFY_SECRET },
        { object: { ...webhook, metadata } },
      );
    }
    this.#unsaved.delete(namespace);
  }
}
