/**
 * Resets a pod's DisruptionTarget condition if the pod is not deleted. Otherwise a failed eviction
 * would be reported as the reason when the pod later ends for another cause.
 */
import { PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { withCondition } from "@sagong/api/kinds";
import { isActive } from "@sagong/api/types";
import { type ControllerContext, ObjectController, writeStatus } from "@sagong/client/controller";
import { DELETION_LIMIT_MS } from "./plan.ts";

const TYPE = "DisruptionTarget";

export class StaleTargetController extends ObjectController<Pod> {
  readonly name: string = "stale-disruption-target";

  constructor(shared: ControllerContext) {
    const context = shared.as("disruption-controller");
    super(context, context.informer(PODS), "stale_pod_disruption");
  }

  protected override needsWork(pod: Pod): boolean {
    return staleAtMs(pod) !== undefined;
  }

  protected async reconcileObject(pod: Stored<Pod>, key: string): Promise<void> {
    const atMs = staleAtMs(pod);
    if (atMs === undefined) return;
    const { client, clock } = this.context;
    const leftMs = atMs - clock.wallMs();
    if (leftMs > 0) return this.queue.addAfter(key, leftMs);
    const condition = { type: TYPE, status: "False" };
    const { status: wanted } = withCondition(pod, condition, this.context.nowText());
    // The write must fail if the pod changed, because its node writes conditions, too.
    await writeStatus(client, PODS, { object: pod, wanted, onlyThisVersion: true });
  }
}

/**
 * Time at which the condition becomes stale. Undefined if the pod has no such condition, is not
 * active, or got it from its kubelet.
 */
function staleAtMs(pod: Pod): number | undefined {
  const condition = pod.status?.conditions?.find(({ type }) => type === TYPE);
  if (condition?.status !== "True" || !isActive(pod)) return undefined;
  if (condition.reason === "TerminationByKubelet") return undefined; // Kubelets keep such pods.
  return Date.parse(condition.lastTransitionTime ?? "") + DELETION_LIMIT_MS || 0;
}
