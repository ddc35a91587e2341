/** Runs beside the controller manager. Loads the notifier when the first project has a webhook. */
import { NOTIFY_SECRET } from "@sagong/addons/annotations";
import { SECRETS } from "@sagong/api";
import { errorText, sleep } from "@sagong/base";
import type { ComponentDependencies, RunningComponent } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import type { Notifier, NotifierDependencies } from "./notifier.ts";

const INTERVAL_MS = 10_000;
/** Time at shutdown for recording a message that was just sent. */
const CLOSE_MS = 2_000;

/** `identity` is the controller manager's name in its election. */
export function startNotifications(
  identity: string,
  dependencies: ComponentDependencies & NotifierDependencies,
): RunningComponent {
  const { clock, logger } = dependencies;
  const fieldSelector = `metadata.name=${NOTIFY_SECRET}`;
  const webhooks = new Informer({ resource: SECRETS, fieldSelector }, dependencies).start();
  const closing = new AbortController();
  let notifier: Notifier | undefined;
  const check = async (): Promise<void> => {
    const namespaces = webhooks.list().flatMap(({ metadata }) => metadata.namespace ?? []);
    if (namespaces.length === 0) return;
    notifier ??= new (await import("./notifier.ts")).Notifier(identity, dependencies);
    await notifier.check(namespaces);
  };
  const running = (async () => {
    while (!closing.signal.aborted) {
      await check().catch((error: unknown) =>
        logger.warn("cannot check for notifications: retrying", { error: errorText(error) }),
      );
      await sleep(clock, INTERVAL_MS, closing.signal);
    }
  })();
  return {
    close: async () => {
      closing.abort(new Error("closed"));
      const timer = clock.schedule(CLOSE_MS, () => notifier?.close());
      await Promise.all([running, webhooks.close()]);
      timer.cancel();
      notifier?.close();
    },
  };
}
