/**
 * The order in which surplus pods are deleted, as in controller.ActivePodsWithRanks
 * (k8s.io/kubernetes pkg/controller/controller_utils.go). Pure.
 *
 * There is one difference: pods that are ready but not available yet (minReadySeconds) are deleted
 * before available pods. When a Deployment shrinks an old replica set to remove unavailable pods,
 * these are the pods that it expects to go. Without this rule, it could lose more available pods
 * than maxUnavailable allows.
 */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isAvailable, isReady, readyTimeOf } from "@sagong/api/types";
import { compareText } from "@sagong/base";

export interface DeletionContext {
  /** All active pods of the same owner, including those of its other replica sets. */
  readonly related: readonly Pod[];
  readonly nowMs: number;
  /** Time that a pod must be ready to be available (minReadySeconds). Default: 0. */
  readonly minReadyMs?: number;
}

/** Sorts pods so that the first one should be deleted first. */
export function sortForDeletion(
  pods: readonly Stored<Pod>[],
  { related, nowMs, minReadyMs = 0 }: DeletionContext,
): readonly Stored<Pod>[] {
  const onNode = new Map<string, number>();
  for (const { spec } of related) {
    const node = spec?.nodeName ?? "";
    if (node !== "") onNode.set(node, (onNode.get(node) ?? 0) + 1);
  }
  const available = (pod: Pod): boolean => isAvailable(pod, { minReadyMs, nowMs });
  const siblings = ({ spec }: Pod): number => onNode.get(spec?.nodeName ?? "") ?? 0;
  return pods.toSorted(
    (a, b) =>
      Number(Boolean(a.spec?.nodeName)) - Number(Boolean(b.spec?.nodeName)) ||
      phaseRank(a) - phaseRank(b) ||
      Number(isReady(a)) - Number(isReady(b)) ||
      Number(available(a)) - Number(available(b)) ||
      costOf(a) - costOf(b) ||
      siblings(b) - siblings(a) ||
      compareAgeBuckets(readyTimeOf(a), readyTimeOf(b), nowMs) ||
      restartsOf(b) - restartsOf(a) ||
      compareAgeBuckets(a.metadata.creationTimestamp, b.metadata.creationTimestamp, nowMs) ||
      compareText(a.metadata.uid, b.metadata.uid),
  );
}

const PHASES = ["Pending", "Unknown", "Running"];
const COST = "controller.kubernetes.io/pod-deletion-cost";

function phaseRank({ status }: Pod): number {
  return PHASES.indexOf(status?.phase ?? "");
}

function costOf({ metadata }: Pod): number {
  return Number(metadata.annotations?.[COST] ?? "0") || 0;
}

function restartsOf({ status }: Pod): number {
  return Math.max(0, ...(status?.containerStatuses ?? []).map(({ restartCount }) => restartCount));
}

/**
 * Puts the younger pod first, but only if their ages differ by an order of magnitude. Among pods of
 * similar age the order is random, so that scaling down spreads over failure domains (KEP-2185).
 */
function compareAgeBuckets(a: string | undefined, b: string | undefined, nowMs: number): number {
  if (a === b) return 0;
  if (a === undefined || b === undefined) return a === undefined ? -1 : 1;
  return ageBucket(a, nowMs) - ageBucket(b, nowMs);
}

/** Logarithm of the age in nanoseconds, with the same buckets as Kubernetes. */
function ageBucket(time: string, nowMs: number): number {
  const ageNs = (nowMs - Date.parse(time)) * 1e6;
  return ageNs > 0 ? Math.floor(Math.log2(ageNs)) : -1;
}
