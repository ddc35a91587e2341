/**
 * Derives conditions, taints and eviction times from a node's silence and its own reports. Pure.
 */
import { matchesTaint } from "@sagong/api";
import type { Node, NodeCondition, Pod, Taint } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";

export interface NodeObservation {
  readonly node: Node;
  /** Time since the last observed change of the lease or status, by our own clock. */
  readonly silentMs: number;
  readonly nowMs: number;
  readonly graceMs: number;
  /**
   * Whether the node's pods may be evicted because the node is not ready (see eviction-rate-limiter.ts).
   */
  readonly mayEvict: boolean;
}

export interface NodePlan {
  /** New conditions. Only set if conditions must become Unknown. */
  readonly conditions: readonly NodeCondition[] | undefined;
  /** New taints. Only set if they differ from the current ones. */
  readonly taints: readonly Taint[] | undefined;
  /** Whether the node is silent. The last status of its pods is then no longer reliable. */
  readonly isSilent: boolean;
}

const UNREACHABLE = "node.kubernetes.io/unreachable";
const NOT_READY = "node.kubernetes.io/not-ready";
const UNSCHEDULABLE = "node.kubernetes.io/unschedulable";
/** Maps node conditions to taints. The taint keeps new pods away while the condition is True. */
const BY_CONDITION: ReadonlyMap<string, string> = new Map([
  ["MemoryPressure", "node.kubernetes.io/memory-pressure"],
  ["DiskPressure", "node.kubernetes.io/disk-pressure"],
  ["PIDPressure", "node.kubernetes.io/pid-pressure"],
  ["NetworkUnavailable", "node.kubernetes.io/network-unavailable"],
]);
/** Keys of the taints that this controller manages. It never changes other taints. */
const OWN_KEYS: ReadonlySet<string> = new Set([
  UNREACHABLE,
  NOT_READY,
  UNSCHEDULABLE,
  ...BY_CONDITION.values(),
]);
/** Conditions that the node reports itself. They become Unknown when the node is silent. */
const REPORTED = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];
/**
 * Grace period for a node that has never reported (kube-controller-manager's
 * --node-startup-grace-period).
 */
const STARTUP_GRACE_MS = 60_000;

export function planNode(observation: NodeObservation): NodePlan {
  const { node, nowMs } = observation;
  const before = node.status?.conditions ?? [];
  const isSilent = isHeartbeatOverdue(observation);
  const conditions = isSilent ? markConditionsUnknown(node, before, nowMs) : before;
  return {
    conditions: conditions.every((condition, i) => condition === before[i])
      ? undefined
      : conditions,
    taints: taintsFor(observation, conditions),
    isSilent,
  };
}

type Silence = Pick<NodeObservation, "node" | "silentMs" | "graceMs">;

export function isReadyNode(silence: Silence): boolean {
  return readyConditionOf(silence.node)?.status === "True" && !isHeartbeatOverdue(silence);
}

function isHeartbeatOverdue({ node, silentMs, graceMs }: Silence): boolean {
  return silentMs > (readyConditionOf(node) ? graceMs : Math.max(graceMs, STARTUP_GRACE_MS));
}

function readyConditionOf({ status }: Node): NodeCondition | undefined {
  return status?.conditions?.find(({ type }) => type === "Ready");
}

function markConditionsUnknown(
  node: Node,
  before: readonly NodeCondition[],
  nowMs: number,
): NodeCondition[] {
  const now = timeText(nowMs);
  const present = before.map((condition): NodeCondition => {
    if (!REPORTED.includes(condition.type) || condition.status === "Unknown") return condition;
    return {
      ...condition,
      status: "Unknown",
      reason: "NodeStatusUnknown",
      message: "Kubelet stopped posting node status.",
      lastTransitionTime: now,
    };
  });
  if (present.some(({ type }) => type === "Ready")) return present;
  const never: NodeCondition = {
    type: "Ready",
    status: "Unknown",
    reason: "NodeStatusNeverUpdated",
    message: "Kubelet never posted node status.",
    lastHeartbeatTime: node.metadata.creationTimestamp,
    lastTransitionTime: now,
  };
  return [...present, never];
}

function taintsFor(
  { node, nowMs, mayEvict }: NodeObservation,
  conditions: readonly NodeCondition[],
): readonly Taint[] | undefined {
  const ready = conditions.find(({ type }) => type === "Ready")?.status;
  // A node that has just registered will soon report its state. Until then its taints do not
  // change.
  if (ready === undefined) return undefined;
  const key = ready === "True" ? undefined : ready === "False" ? NOT_READY : UNREACHABLE;
  const wanted: Taint[] = [];
  if (key !== undefined) {
    wanted.push({ key, effect: "NoSchedule" });
    if (mayEvict) wanted.push({ key, effect: "NoExecute", timeAdded: timeText(nowMs) });
  }
  if (node.spec?.unschedulable) wanted.push({ key: UNSCHEDULABLE, effect: "NoSchedule" });
  for (const { type, status } of conditions) {
    const pressure = status === "True" ? BY_CONDITION.get(type) : undefined;
    if (pressure !== undefined) wanted.push({ key: pressure, effect: "NoSchedule" });
  }
  const before = node.spec?.taints ?? [];
  const own = before.filter((taint) => OWN_KEYS.has(taint.key));
  const isSame = (a: Taint, b: Taint): boolean => a.key === b.key && a.effect === b.effect;
  const same =
    own.length === wanted.length &&
    wanted.every((taint) => own.some((other) => isSame(taint, other)));
  if (same) return undefined;
  const foreign = before.filter((taint) => !OWN_KEYS.has(taint.key));
  return [...foreign, ...wanted.map((taint) => own.find((one) => isSame(one, taint)) ?? taint)];
}

/**
 * Time at which a pod must leave its node because of NoExecute taints; undefined if never. As in
 * the taint manager, `tolerationSeconds` counts from the first time that the controller saw the
 * taint, not from the taint's `timeAdded`. After a pause of the controller the pod therefore gets
 * its full time, in which the node may recover.
 */
export function evictionMs(
  pod: Pod,
  taints: readonly Taint[],
  seenMs: (taint: Taint) => number,
): number | undefined {
  const times = taints
    .filter(({ effect }) => effect === "NoExecute")
    .map((taint) => {
      // The first matching toleration counts, as in the taint manager.
      const toleration = pod.spec?.tolerations?.find((one) => matchesTaint(one, taint));
      if (!toleration) return seenMs(taint);
      const { tolerationSeconds } = toleration;
      if (tolerationSeconds === undefined) return Number.POSITIVE_INFINITY;
      return seenMs(taint) + Math.max(0, Number(tolerationSeconds)) * 1000;
    });
  const first = Math.min(...times);
  return Number.isFinite(first) ? first : undefined;
}
