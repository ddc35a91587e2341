/** Replaces the scheduler in a fork whose nodes are unknown. Assumes that every pod finds a node. */
import { ignoreApiError, keyOf, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, TaskGroup } from "@sagong/base";
import type { ComponentDependencies, RunningComponent } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";

/** The node of new pods. No object has this name, so daemon sets ignore it. */
const UNKNOWN_NODE = "unknown-node";

/** Call it after the informer has synced. */
export function runAssumedScheduler({
  client,
  logger,
  pods,
}: ComponentDependencies & { readonly pods: Informer<Pod> }): RunningComponent {
  const tasks = new TaskGroup((error) =>
    logger.error("a simulated pod got no node", { error: errorText(error) }),
  );
  const bind = async (pod: Pod): Promise<void> => {
    const binding = { metadata: keyOf(pod), target: { kind: "Node", name: nodeOf(pod) } };
    const bound = client.createSubresource(PODS, keyOf(pod), "binding", binding);
    await ignoreApiError(bound, "NotFound", "Conflict");
  };
  const look = (pod: Pod | undefined): void => {
    if (!pod || pod.spec?.nodeName || pod.spec?.schedulingGates?.length) return;
    tasks.run("bind", () => bind(pod));
  };
  for (const pod of pods.list()) look(pod);
  pods.onChange(look);
  return { close: () => tasks.settled() };
}

/** The pod of a daemon set names its node. */
function nodeOf({ spec }: Pod): string {
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const [field] = required?.nodeSelectorTerms[0]?.matchFields ?? [];
  return (field?.operator === "In" ? field.values?.[0] : undefined) ?? UNKNOWN_NODE;
}
