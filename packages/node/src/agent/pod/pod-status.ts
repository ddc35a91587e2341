/**
 * Builds the status that the node reports for a pod: phase, conditions and container statuses, as
 * the kubelet computes them (pod lifecycle documentation). Pure.
 */
import { qosClass } from "@sagong/api";
import type { PodStatus } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { sumOf } from "@sagong/api/quota";
import { hasEnded, podTotals } from "@sagong/api/types";
import { containerStatus } from "./container-status.ts";
import { findFailedInitContainer, isInitialized, willRestart } from "./plan-pod-actions.ts";
import { podConditions } from "./pod-conditions.ts";
import {
  attemptsOf,
  hasTerminated,
  isSidecar,
  type ObservedSandbox,
  type PodObservation,
} from "./pod-observation.ts";
import { isResizeInProgress } from "./resize/resize-progress.ts";
import { totalLimits } from "./resize/resource-limits.ts";

export interface PodStatusContext {
  readonly hostIp: string;
  /** Addresses of the node, one per IP family. Default: only `hostIp`. */
  readonly hostIps?: readonly string[] | undefined;
  /** Prefix of container ids, for example `process` in `process://…`. */
  readonly scheme: string;
  /** Whether the runtime supports recursive read-only mounts. */
  readonly supportsRecursiveReadOnly?: boolean | undefined;
}

export function podStatus(observation: PodObservation, context: PodStatusContext): PodStatus {
  const { pod, reported, sandbox, eviction } = observation;
  if (pod.status && isEndedWithoutContainers(observation)) return pod.status;
  const spec = pod.spec;
  const initialized = isInitialized(observation);
  const { scheme, supportsRecursiveReadOnly } = context;
  const runtime = { scheme, supportsRecursiveReadOnly };
  const containerStatuses = (spec?.containers ?? []).map((container) =>
    containerStatus(observation, container, { ...runtime, isInitializing: !initialized }),
  );
  const initContainerStatuses = (spec?.initContainers ?? []).map((container) =>
    containerStatus(observation, container, { ...runtime, isInitializing: true }),
  );
  const ephemeralContainerStatuses = (spec?.ephemeralContainers ?? []).map((container) => {
    // The field `started` has no meaning for ephemeral containers.
    const options = { ...runtime, isInitializing: false };
    const { started: _started, ...status } = containerStatus(observation, container, options);
    return status;
  });
  const phase = podPhase(observation, initialized);
  const statuses = [...initContainerStatuses, ...containerStatuses];
  const conditions = podConditions(observation, { phase, isInitialized: initialized, statuses });
  // A refused pod has no container statuses. Otherwise kubectl would show their waiting reason
  // instead of why the pod was refused.
  const isOver = eviction !== undefined || pod.status?.phase === "Failed";
  const isRefused = isOver && !sandbox && !(reported ?? pod.status)?.containerStatuses;
  const reason = eviction?.reason ?? pod.status?.reason;
  const message = eviction?.message ?? pod.status?.message;
  return {
    ...(pod.metadata.generation === undefined
      ? {}
      : { observedGeneration: pod.metadata.generation }),
    phase,
    conditions,
    ...(reason === undefined ? {} : { reason }),
    ...(message === undefined ? {} : { message }),
    hostIP: context.hostIp,
    hostIPs: (context.hostIps ?? [context.hostIp]).map((ip) => ({ ip })),
    ...(sandbox ? { podIP: sandbox.ip, podIPs: addressesOf(sandbox).map((ip) => ({ ip })) } : {}),
    startTime: (reported ?? pod.status)?.startTime ?? timeText(observation.nowMs),
    ...(initContainerStatuses.length > 0 && !isRefused ? { initContainerStatuses } : {}),
    ...(isRefused ? {} : { containerStatuses }),
    ...(ephemeralContainerStatuses.length > 0 ? { ephemeralContainerStatuses } : {}),
    ...resourcesOfPod(observation),
    qosClass: pod.status?.qosClass ?? qosClass(pod),
  };
}

/**
 * Returns the resources of the pod as a whole (KEP-5419). `resources` keeps its value until a resize
 * is complete.
 */
function resourcesOfPod(
  observation: PodObservation,
): Pick<PodStatus, "allocatedResources" | "resources"> {
  const { pod, reported } = observation;
  if (!pod.spec) return {};
  const requests = sumOf([podTotals(pod.spec, "requests"), pod.spec.overhead ?? {}]);
  const limits = totalLimits(pod);
  const [hasRequests, hasLimits] = [requests, limits].map((one) => Object.keys(one).length > 0);
  if (!hasRequests && !hasLimits) return {};
  const allocated = { ...(hasRequests && { requests }), ...(hasLimits && { limits }) };
  const before = isResizeInProgress(observation) ? (reported ?? pod.status)?.resources : undefined;
  return { ...(hasRequests && { allocatedResources: requests }), resources: before ?? allocated };
}

/**
 * Whether the pod has ended and this node no longer has its containers, for example after the store
 * was restored from a backup, or while a finalizer keeps the object. Only the pod's status then
 * records how the containers ended.
 */
function isEndedWithoutContainers({ pod, containers }: PodObservation): boolean {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const known = [...initContainerStatuses, ...containerStatuses];
  return (
    hasEnded(pod) &&
    containers.length === 0 &&
    known.length > 0 &&
    known.every(({ state }) => state?.terminated ?? state?.waiting?.reason === "PodInitializing")
  );
}

function addressesOf({ ip, ips = [ip] }: ObservedSandbox): readonly string[] {
  return ips;
}

function podPhase(observation: PodObservation, initialized: boolean): string {
  const { pod, eviction } = observation;
  const decided = pod.status?.phase;
  if (decided === "Succeeded" || decided === "Failed") return decided;
  if (eviction || findFailedInitContainer(observation)) return "Failed";
  const containers = pod.spec?.containers ?? [];
  const states = containers.map(({ name }) => attemptsOf(observation, name).current);
  if (states.length > 0 && states.every((state) => state?.phase === "exited")) {
    const isStopping = pod.metadata.deletionTimestamp !== undefined;
    const isAgain = containers.some((container, i) => {
      const ended = states[i];
      return ended !== undefined && willRestart(observation, container, ended);
    });
    if ((isAgain || observation.restarts?.staysRunning) && !isStopping) return "Running";
    if (hasRunningSidecar(observation)) return "Running";
    return states.every((state) => state?.exitCode === 0) ? "Succeeded" : "Failed";
  }
  // A deleted pod gets a final phase even if a container never ran. Jobs wait for that phase.
  if (hasTerminated(observation)) return "Failed";
  if (!initialized) return "Pending";
  // The phase is Running only after every container has started once (the kubelet's getPhase).
  return states.every((state) => state !== undefined) ? "Running" : "Pending";
}

/** A final phase frees the pod's resources for the scheduler, so it waits for the sidecars. */
function hasRunningSidecar(observation: PodObservation): boolean {
  const { pod } = observation;
  return (pod.spec?.initContainers ?? []).some(
    (init) =>
      isSidecar(pod, init) && attemptsOf(observation, init.name).current?.phase === "running",
  );
}
