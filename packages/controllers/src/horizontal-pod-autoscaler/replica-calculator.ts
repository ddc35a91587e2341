/**
 * Calculates the number of replicas from the resource usage of pods
 * (pkg/controller/podautoscaler/replica_calculator.go). Pods without metrics can only dampen a
 * change: they count as idle when scaling up, and as busy when scaling down. Pure.
 */
import type { HorizontalPodAutoscalerSpec } from "@sagong/api/gen/autoscaling-v2";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { toMilliUnits } from "@sagong/api/meta";
import { type Failure, groupPods, type MeasuredPods } from "./pod-groups.ts";

/** Target usage. Amounts are in thousandths of a unit (CPU or byte). */
export type UsageTarget =
  | { readonly utilizationPercent: number }
  | { readonly averageMilli: number };

/**
 * Allowed deviation from the target, as a fraction. Within it the number of replicas does not
 * change.
 */
export interface Tolerance {
  readonly up: number;
  readonly down: number;
}

/** Default of --horizontal-pod-autoscaler-tolerance. */
const DEFAULT_TOLERANCE = "0.1";

export function toleranceOf({ behavior }: HorizontalPodAutoscalerSpec): Tolerance {
  const share = (text = DEFAULT_TOLERANCE): number => toMilliUnits(text) / 1_000;
  return { up: share(behavior?.scaleUp?.tolerance), down: share(behavior?.scaleDown?.tolerance) };
}

export interface UsageInput extends MeasuredPods {
  readonly target: UsageTarget;
  readonly tolerance: Tolerance;
  /** Current number of replicas. */
  readonly replicas: number;
}

export interface UsageResult {
  readonly replicas: number;
  readonly averageMilli: number;
  /** Usage as a percentage of the requests. Undefined if the target is an amount. */
  readonly utilizationPercent: number | undefined;
}

const WHOLE_PERCENT = 100;

export function replicasByUsage(question: UsageInput): UsageResult | Failure {
  const { pods, target, replicas, tolerance } = question;
  if (pods.length === 0)
    return { failure: "no pods returned by selector while calculating replica count" };
  const groups = groupPods(question);
  if ("failure" in groups) return groups;
  const requests =
    "utilizationPercent" in target ? requestsOf(question) : new Map<string, number>();
  if ("failure" in requests) return requests;
  if (groups.ready.size === 0) return { failure: "did not receive metrics for any ready pods" };
  const first = usageRatioOf(groups.ready, { target, requests });
  if ("failure" in first) return first;
  const { ratio, ...found } = first;
  const isWithin = (one: number): boolean => 1 - tolerance.down <= one && one <= 1 + tolerance.up;
  const stay = { ...found, replicas };
  const idle = ratio > 1 ? groups.unready : [];
  if (idle.length === 0 && groups.missing.length === 0) {
    if (isWithin(ratio)) return stay;
    return { ...found, replicas: Math.ceil(ratio * groups.ready.size) };
  }
  const all = new Map(groups.ready);
  for (const name of idle) all.set(name, 0);
  if (ratio !== 1) {
    for (const name of groups.missing)
      all.set(name, ratio > 1 ? 0 : assumedBusyUsage(target, requests.get(name)));
  }
  const second = usageRatioOf(all, { target, requests });
  if ("failure" in second) return second;
  const wanted = Math.ceil(second.ratio * all.size);
  // Pods without metrics may reduce the change, but never reverse its direction.
  const turns =
    ratio > 1 ? second.ratio < 1 || wanted < replicas : second.ratio > 1 || wanted > replicas;
  return isWithin(second.ratio) || turns ? stay : { ...found, replicas: wanted };
}

function requestsOf({
  pods,
  resource,
  container,
}: UsageInput): ReadonlyMap<string, number> | Failure {
  const requests = new Map<string, number>();
  for (const { metadata, spec } of pods) {
    const { name = "" } = metadata;
    const ofPod = container === undefined ? spec?.resources?.requests?.[resource] : undefined;
    let milli = toMilliUnits(ofPod);
    for (const one of ofPod === undefined ? longRunningContainers(spec) : []) {
      if (container !== undefined && one.name !== container) continue;
      const request = one.resources?.requests?.[resource];
      if (request === undefined)
        return {
          failure: `missing request for ${resource} in container ${one.name} of Pod ${name}`,
        };
      milli += toMilliUnits(request);
    }
    requests.set(name, milli);
  }
  return requests;
}

/** Containers that run as long as the pod, including sidecars. */
function longRunningContainers(spec: Pod["spec"]): readonly Container[] {
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always");
  return [...(spec?.containers ?? []), ...(sidecars ?? [])];
}

interface UsageRatio {
  /** Ratio of usage to target. */
  readonly ratio: number;
  readonly averageMilli: number;
  readonly utilizationPercent: number | undefined;
}

interface UsageBaseline {
  readonly target: UsageTarget;
  readonly requests: ReadonlyMap<string, number>;
}

/**
 * Compares usage with the target. Percentages are rounded down, as in Kubernetes: 50.9 % becomes 50
 * %.
 */
function usageRatioOf(
  used: ReadonlyMap<string, number>,
  { target, requests }: UsageBaseline,
): UsageRatio | Failure {
  const total = sum(used.values());
  const averageMilli = Math.floor(total / used.size);
  if ("averageMilli" in target)
    return {
      ratio: averageMilli / target.averageMilli,
      averageMilli,
      utilizationPercent: undefined,
    };
  const requested = sum([...used.keys()].map((name) => requests.get(name) ?? 0));
  if (requested === 0) return { failure: "no metrics returned matched known pods" };
  const utilizationPercent = Math.floor((total * WHOLE_PERCENT) / requested);
  return {
    ratio: utilizationPercent / target.utilizationPercent,
    averageMilli,
    utilizationPercent,
  };
}

/** Assumed usage of a pod without metrics when the target is about to be scaled down. */
function assumedBusyUsage(target: UsageTarget, requestedMilli = 0): number {
  if ("averageMilli" in target) return target.averageMilli;
  return Math.floor(
    (requestedMilli * Math.max(WHOLE_PERCENT, target.utilizationPercent)) / WHOLE_PERCENT,
  );
}

function sum(amounts: Iterable<number>): number {
  let total = 0;
  for (const one of amounts) total += one;
  return total;
}
