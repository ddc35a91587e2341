/** Selects the pods whose resource usage represents the load. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodMetrics } from "@sagong/api/kinds";
import { toMilliUnits } from "@sagong/api/meta";
import { parseDurationMs } from "@sagong/base";

export interface MeasuredPods {
  /** Pods that the scale target selects. */
  readonly pods: readonly Pod[];
  readonly metrics: readonly PodMetrics[];
  readonly resource: string;
  /** Container whose usage counts. Undefined: all containers of the pod together. */
  readonly container?: string | undefined;
  readonly nowMs: number;
}

export interface Failure {
  readonly failure: string;
}

export interface PodGroups {
  /** Usage of the pods that count, in thousandths, by pod name. */
  readonly ready: ReadonlyMap<string, number>;
  readonly unready: readonly string[];
  /** Running pods without metrics. */
  readonly missing: readonly string[];
}

/**
 * For this long after a pod starts, its CPU usage counts only while the pod is ready
 * (--horizontal-pod-autoscaler-cpu-initialization-period).
 */
const CPU_START_MS = 300_000;
/**
 * A pod that became unready within this period after its start counts as never ready
 * (--horizontal-pod-autoscaler-initial-readiness-delay).
 */
const FIRST_READY_MS = 30_000;

/** Groups the pods by how their usage counts. Terminating and failed pods are in no group. */
export function groupPods(question: MeasuredPods): PodGroups | Failure {
  const samples = samplesOf(question);
  if ("failure" in samples) return samples;
  const ready = new Map<string, number>();
  const unready: string[] = [];
  const missing: string[] = [];
  for (const pod of question.pods) {
    const { name = "", deletionTimestamp } = pod.metadata;
    const phase = pod.status?.phase ?? "Pending";
    if (deletionTimestamp !== undefined || phase === "Failed") continue;
    const sample = samples.get(name);
    if (phase === "Pending") unready.push(name);
    else if (!sample) missing.push(name);
    else if (question.resource === "cpu" && isStarting(pod, sample, question.nowMs))
      unready.push(name);
    else ready.set(name, sample.milli);
  }
  return { ready, unready, missing };
}

interface Sample {
  readonly milli: number;
  readonly atMs: number;
  readonly windowMs: number;
}

/** Usage samples by pod name. */
function samplesOf({
  metrics,
  resource,
  container,
}: MeasuredPods): ReadonlyMap<string, Sample> | Failure {
  const samples = new Map<string, Sample>();
  for (const { metadata, containers, timestamp, window } of metrics) {
    const { name = "", namespace } = metadata;
    const counted = containers.filter((one) => container === undefined || one.name === container);
    if (container !== undefined && counted.length === 0)
      return {
        failure: `container ${container} not present in metrics for pod ${namespace}/${name}`,
      };
    const amounts = counted.map(({ usage }) =>
      resource === "cpu" || resource === "memory" ? usage[resource] : undefined,
    );
    if (amounts.some((one) => one === undefined)) continue;
    const milli = amounts.reduce((sum, one) => sum + toMilliUnits(one), 0);
    const atMs = Date.parse(timestamp);
    samples.set(name, { milli, atMs, windowMs: parseDurationMs(window) ?? 0 });
  }
  return samples;
}

/** Whether the pod is still starting. Its CPU usage then does not represent the load yet. */
function isStarting({ status }: Pod, { atMs, windowMs }: Sample, nowMs: number): boolean {
  const condition = status?.conditions?.find(({ type }) => type === "Ready");
  if (!condition || status?.startTime === undefined) return true;
  const startMs = Date.parse(status.startTime);
  const sinceMs = Date.parse(condition.lastTransitionTime ?? status.startTime);
  const isUnready = condition.status === "False";
  if (startMs + CPU_START_MS > nowMs) return isUnready || atMs < sinceMs + windowMs;
  return isUnready && startMs + FIRST_READY_MS > sinceMs;
}
