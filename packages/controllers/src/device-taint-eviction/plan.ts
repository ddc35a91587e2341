/** Decides when tainted devices evict their pod, and what a rule's status reports. Pure. */
import { matchesTaint } from "@sagong/api";
import type { Condition } from "@sagong/api/gen/meta-v1";
import type {
  DeviceRequestAllocationResult as AllocatedDevice,
  DeviceTaint,
  DeviceTaintRule,
  ResourceSlice,
} from "@sagong/api/gen/resource-v1";

/** Wall time at which these taints evict the device's pods. Infinite if they never do. */
export function evictionTimeMs(
  { tolerations = [] }: AllocatedDevice,
  taints: readonly DeviceTaint[],
): number {
  const times = taints.filter(isEvicting).map((taint) => {
    const matching = tolerations.filter((one) => matchesTaint(one, taint));
    if (matching.length === 0) return 0;
    if (matching.some(({ tolerationSeconds }) => tolerationSeconds === undefined)) return Infinity;
    const seconds = Math.min(...matching.map(({ tolerationSeconds }) => Number(tolerationSeconds)));
    return Date.parse(taint.timeAdded ?? "") + seconds * 1_000;
  });
  return Math.min(...times);
}

export function isEvicting({ effect }: DeviceTaint): boolean {
  return effect === "NoExecute";
}

/** The driver's own taints of a device. Only the newest generation of its pool counts. */
export function taintsFromPool(
  pool: readonly ResourceSlice[],
  name: string,
): readonly DeviceTaint[] {
  const newest = Math.max(...pool.map(({ spec }) => Number(spec.pool.generation)));
  return pool.flatMap(({ metadata, spec }) => {
    if (Number(spec.pool.generation) < newest) return [];
    const taints = spec.devices?.find((device) => device.name === name)?.taints ?? [];
    // Earlier releases stored taints without a time.
    return taints.map((taint) => ({ timeAdded: metadata.creationTimestamp, ...taint }));
  });
}

/** `pending` counts the pods that the rule evicts, or would evict with the effect NoExecute. */
export function planCondition(
  { metadata, spec, status }: DeviceTaintRule,
  { pending, evicted }: { readonly pending: number; readonly evicted: number },
  nowText: string,
): Condition {
  const type = "EvictionInProgress";
  const before = status?.conditions?.find((one) => one.type === type);
  const condition = (reason: string, message: string, state = "False"): Condition => ({
    type,
    status: state,
    reason,
    message,
    observedGeneration: metadata.generation,
    lastTransitionTime: before?.status === state ? before.lastTransitionTime : nowText,
  });
  if (spec.taint.effect === "None")
    return condition("NoEffect", `${pods(pending)} would be evicted if the effect was NoExecute.`);
  if (!isEvicting(spec.taint))
    return condition("OtherEffect", "Eviction only happens for the NoExecute effect.");
  if (pending > 0)
    return condition("PodsPendingEviction", `${pods(pending)} must be evicted.`, "True");
  if (evicted === 0) return condition("NotStarted", "");
  return condition("Completed", `${pods(evicted)} evicted since starting the controller.`);
}

function pods(count: number): string {
  return count === 1 ? "1 pod" : `${count} pods`;
}
