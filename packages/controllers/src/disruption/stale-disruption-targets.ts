/**
 * Resets a pod's DisruptionTarget condition if the pod is not deleted. Otherwise a failed eviction
 * would be reported as the reason when the pod later ends for another cause.
 */
import { keyOf, keyText, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { withCondition } from "@sagong/api/kinds";
import { isActive } from "@sagong/api/types";
import { type ControllerContext, QueueController, writeStatus } from "@sagong/client/controller";
import { DELETION_LIMIT_MS } from "./plan.ts";

const TYPE = "DisruptionTarget";

export class StaleTargetController extends QueueController {
  readonly name: string = "stale-disruption-target";
  readonly #pods;

  constructor(shared: ControllerContext) {
    const context = shared.as("disruption-controller");
    super(context, "stale_pod_disruption");
    this.#pods = context.informer(PODS);
  }

  start(): void {
    this.#pods.onChange((now) => {
      if (now && staleAtMs(now) !== undefined) this.queue.add(keyText(keyOf(now)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    const atMs = pod && staleAtMs(pod);
    if (!pod || atMs === undefined) return;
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
