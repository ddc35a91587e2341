/** Cells of `kubectl get pods` (k8s.io/kubernetes pkg/printers/internalversion, printPod). */
import type {
  Container,
  ContainerStateTerminated,
  ContainerStatus,
  Pod,
} from "../../gen/core-v1.ts";
import { findBy } from "../../list-search.ts";
import { humanDuration } from "../../meta/duration.ts";

/** The number of ready containers and of all containers, including sidecars. */
export function readyText(pod: Pod): string {
  const ready = runningStatuses(pod).filter((status) => status.ready).length;
  return `${ready}/${(pod.spec?.containers.length ?? 0) + sidecarsOf(pod).length}`;
}

/**
 * Counts restarts. While the pod initializes, init containers count. Afterwards, the main
 * containers and sidecars count.
 */
export function restartsText(pod: Pod, nowMs: number): string {
  return restartsOf(
    isInitializing(pod) ? (pod.status?.initContainerStatuses ?? []) : runningStatuses(pod),
    nowMs,
  );
}

function sidecarsOf({ spec }: Pod): readonly Container[] {
  return (spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always");
}

function runningStatuses(pod: Pod): readonly ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const sidecars = new Set(sidecarsOf(pod).map(({ name }) => name));
  return [...containerStatuses, ...initContainerStatuses.filter(({ name }) => sidecars.has(name))];
}

/** The STATUS column: the most specific of phase, reason and container states. */
export function podReason(pod: Pod): string {
  let reason =
    (isInitializing(pod) ? initReason(pod) : undefined) ??
    containersReason(pod) ??
    initReason(pod) ?? // A failed sidecar. All other containers are fine.
    (isGated(pod) ? "SchedulingGated" : undefined) ??
    pod.status?.reason ??
    pod.status?.phase ??
    "Unknown";
  if (pod.metadata.deletionTimestamp !== undefined) {
    if (pod.status?.reason === "NodeLost") reason = "Unknown";
    else if (pod.status?.phase !== "Succeeded" && pod.status?.phase !== "Failed")
      reason = "Terminating";
  }
  return reason;
}

function isGated({ status }: Pod): boolean {
  return (status?.conditions ?? []).some(
    ({ type, reason }) => type === "PodScheduled" && reason === "SchedulingGated",
  );
}

function isInitializing(pod: Pod): boolean {
  const isDone = (pod.status?.conditions ?? []).some(
    ({ type, status }) => type === "Initialized" && status === "True",
  );
  return !isDone && initReason(pod) !== undefined;
}

function initReason(pod: Pod): string | undefined {
  const inits = pod.spec?.initContainers ?? [];
  for (const [i, status] of (pod.status?.initContainerStatuses ?? []).entries()) {
    const sidecar = findBy(inits, "name", status.name)?.restartPolicy === "Always";
    const { terminated, waiting } = status.state ?? {};
    if (terminated?.exitCode === 0 || (sidecar && status.started)) continue;
    if (terminated) return `Init:${terminationReason(terminated)}`;
    if (waiting?.reason && waiting.reason !== "PodInitializing") return `Init:${waiting.reason}`;
    return `Init:${i}/${inits.length}`;
  }
  return undefined;
}

function containersReason(pod: Pod): string | undefined {
  let reason: string | undefined;
  let failure: string | undefined;
  let running = false;
  for (const { state, ready } of (pod.status?.containerStatuses ?? []).toReversed()) {
    if (state?.waiting?.reason) reason = state.waiting.reason;
    else if (state?.terminated) {
      reason = terminationReason(state.terminated);
      if (state.terminated.exitCode !== 0) failure = reason;
    } else if (ready && state?.running) running = true;
  }
  if (reason !== "Completed") return reason;
  const isReady = pod.status?.conditions?.some(
    ({ type, status }) => type === "Ready" && status === "True",
  );
  if (running && isReady) return "Running";
  return failure ?? (running ? "NotReady" : reason);
}

function terminationReason({ reason, signal, exitCode }: ContainerStateTerminated): string {
  return reason || (signal ? `Signal:${signal}` : `ExitCode:${exitCode}`);
}

function restartsOf(statuses: readonly ContainerStatus[], nowMs: number): string {
  const restarts = statuses.reduce((sum, { restartCount }) => sum + restartCount, 0);
  const last = Math.max(
    ...statuses.map(({ lastState }) => Date.parse(lastState?.terminated?.finishedAt ?? "") || 0),
    0,
  );
  const when = restarts > 0 && last > 0 ? ` (${humanDuration(nowMs - last)} ago)` : "";
  return `${restarts}${when}`;
}

export function gatesText(pod: Pod): string {
  const gates = pod.spec?.readinessGates ?? [];
  if (gates.length === 0) return "<none>";
  const open = gates.filter(({ conditionType }) =>
    pod.status?.conditions?.some(({ type, status }) => type === conditionType && status === "True"),
  );
  return `${open.length}/${gates.length}`;
}
