/** Computes the status of one container, like the kubelet's convertToAPIContainerStatuses. Pure. */
import { allContainers } from "@sagong/api";
import type {
  Container,
  ContainerState as ApiContainerState,
  ContainerStateTerminated,
  ContainerStateWaiting,
  ContainerStatus,
} from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { delayBeforeRestartMs, hasFinalPhase, willRestart } from "./plan-pod-actions.ts";
import {
  attemptsOf,
  failureCountsAsAttempt,
  hasTerminated,
  isInit,
  isSidecar,
  type PodObservation,
  type StartFailure,
} from "./pod-observation.ts";
import { actualResources } from "./resize/container-resources.ts";
import { backOffAtMs } from "./start-failure-backoff.ts";

export interface ContainerStatusOptions {
  /** Prefix of container ids, for example `process` in `process://…`. */
  readonly scheme: string;
  /** Whether the runtime supports recursive read-only mounts. */
  readonly supportsRecursiveReadOnly?: boolean | undefined;
  /** Whether a container that has not run yet is waiting for init containers. */
  readonly isInitializing: boolean;
}

/** Maximum total size of a pod's termination messages (the kubelet's limit). */
const MESSAGES_BYTES_MAX = 12 * 1024;

/**
 * The status that the kubelet gives a container that never started. It has the exit code of a
 * killed process.
 */
const NEVER_SEEN: ContainerStateTerminated = {
  exitCode: 137,
  reason: "ContainerStatusUnknown",
  message: "The container could not be located when the pod was terminated",
};

export function containerStatus(
  observation: PodObservation,
  container: Container,
  options: ContainerStatusOptions,
): ContainerStatus {
  const { current, previous } = attemptsOf(observation, container.name);
  const probes = current ? observation.probes.get(current.id) : undefined;
  const isRunning = current?.phase === "running";
  const place: StatusContext = { observation, options, current };
  const state = currentApiState(container, place);
  const isTask = isInit(observation.pod, container) && !isSidecar(observation.pod, container);
  const isDone = isTask && state.terminated?.exitCode === 0;
  const last = state.terminated || isRunning ? previous : (currentIfEnded(current) ?? previous);
  const isServing = probes?.ready === true && !observation.withoutPort.has(container.name);
  return {
    name: container.name,
    state,
    lastState: last ? { terminated: terminatedState(last, place) } : {},
    ready: isTask ? isDone : isRunning && isServing,
    restartCount: current?.attempt ?? 0,
    image: container.image ?? "",
    imageID: "",
    ...(current ? createdContainerFields(current, container, options) : {}),
    started: isRunning && probes?.started === true,
    ...(container.volumeMounts?.length ? { volumeMounts: mountsOf(container, options) } : {}),
  };
}

/** Returns the status fields that exist only for a created container. */
function createdContainerFields(
  { id, user, annotations, imageRef }: ContainerState,
  container: Container,
  { scheme }: ContainerStatusOptions,
): Partial<ContainerStatus> {
  const { resources: { requests } = {} } = container;
  return {
    containerID: `${scheme}://${id}`,
    ...(imageRef === undefined ? {} : { imageID: imageRef }),
    ...(requests ? { allocatedResources: requests } : {}),
    resources: actualResources(container, { annotations }),
    ...(user
      ? { user: { linux: { uid: user.uid, gid: user.gid, supplementalGroups: user.groups } } }
      : {}),
  };
}

/**
 * Reports whether each read-only mount is recursively read-only, including mounts that requested
 * `IfPossible` (KEP-3857).
 */
function mountsOf(
  { volumeMounts = [] }: Container,
  { supportsRecursiveReadOnly = false }: ContainerStatusOptions,
): NonNullable<ContainerStatus["volumeMounts"]> {
  return volumeMounts.map(({ name, mountPath, readOnly, recursiveReadOnly: wanted }) => {
    const isRecursive = supportsRecursiveReadOnly && (wanted ?? "Disabled") !== "Disabled";
    const recursiveReadOnly = isRecursive ? "Enabled" : "Disabled";
    return { name, mountPath, ...(readOnly ? { readOnly, recursiveReadOnly } : {}) };
  });
}

interface StatusContext {
  readonly observation: PodObservation;
  readonly options: ContainerStatusOptions;
  readonly current: ContainerState | undefined;
}

function currentIfEnded(current: ContainerState | undefined): ContainerState | undefined {
  return current?.phase === "exited" ? current : undefined;
}

function currentApiState(container: Container, place: StatusContext): ApiContainerState {
  const { observation, options, current } = place;
  if (current?.phase === "running") {
    return { running: { startedAt: timeText(current.startedAtMs ?? 0) } };
  }
  if (current === undefined && willNeverStart(container, place)) return { terminated: NEVER_SEEN };
  const failure = observation.startFailures.get(container.name);
  if (failure && !failureCountsAsAttempt(failure, current)) {
    return { waiting: waitingAfterFailure(failure, container, observation.nowMs) };
  }
  if (current?.phase === "exited") {
    const waiting = waitingForRestart(observation, container, current);
    return waiting ? { waiting } : { terminated: terminatedState(current, place) };
  }
  const hasInits = (observation.pod.spec?.initContainers?.length ?? 0) > 0;
  const reason = options.isInitializing && hasInits ? "PodInitializing" : "ContainerCreating";
  const { volumes } = observation;
  return { waiting: { reason, ...(typeof volumes === "object" ? volumes : {}) } };
}

/** Whether the container will never start because the pod has already ended (the kubelet's TerminatePod). */
function willNeverStart({ name }: Container, { observation, options }: StatusContext): boolean {
  const { pod, eviction, busy } = observation;
  const isOver =
    eviction !== undefined || pod.status?.phase === "Failed" || hasTerminated(observation);
  return isOver && !options.isInitializing && !busy.has(name);
}

/**
 * Returns the waiting state after a failed start. A failed image pull becomes ImagePullBackOff, as
 * in the kubelet.
 */
function waitingAfterFailure(
  failure: StartFailure,
  { image }: Container,
  nowMs: number,
): ContainerStateWaiting {
  const { reason, message } = failure;
  const isPull = reason === "ErrImagePull";
  if (!isPull || nowMs < (backOffAtMs(failure) ?? Infinity)) return { reason, message };
  const text = `Back-off pulling image "${image}": ${reason}: ${message}`;
  return { reason: "ImagePullBackOff", message: text };
}

/** Returns the waiting state between the end of a container and its restart. */
function waitingForRestart(
  observation: PodObservation,
  container: Container,
  ended: ContainerState,
): ContainerStateWaiting | undefined {
  const { pod, nowMs, reset } = observation;
  if (pod.metadata.deletionTimestamp !== undefined || observation.eviction) return undefined;
  if (hasFinalPhase(observation) || !willRestart(observation, container, ended)) return undefined;
  const failure = observation.startFailures.get(container.name);
  if (failure && nowMs < (backOffAtMs(failure) ?? 0)) {
    return { reason: failure.reason, message: failure.message };
  }
  const delayMs = delayBeforeRestartMs(observation, container, ended);
  // Under an add-on's rules, `terminated` is only reported for a container that will not restart.
  const hasOwnRules = observation.restarts?.covers(container) ?? false;
  // A container that was stopped with its node has not failed, either.
  if ((hasOwnRules && delayMs === 0) || observation.interrupted.has(ended.id))
    return { reason: "ContainerCreating" };
  if (!hasOwnRules && (delayMs === 0 || nowMs >= (ended.finishedAtMs ?? 0) + delayMs)) {
    const reason = "RestartingAllContainers";
    return reset.has(ended.id) ? { reason, message: "The pod begins again" } : undefined;
  }
  const { name, namespace, uid } = pod.metadata;
  return {
    reason: "CrashLoopBackOff",
    message:
      `back-off ${durationText(delayMs)} restarting failed container=${container.name} ` +
      `pod=${name}_${namespace}(${uid})`,
  };
}

function terminatedState(state: ContainerState, place: StatusContext): ContainerStateTerminated {
  const message = messageOf(state, place.observation);
  return {
    exitCode: state.exitCode ?? 137,
    reason: state.reason ?? "Error",
    ...(message === "" ? {} : { message }),
    // The time is 0 if the program could not be started, as with the kubelet.
    startedAt: timeText(state.startedAtMs ?? 0),
    ...(state.finishedAtMs === undefined ? {} : { finishedAt: timeText(state.finishedAtMs) }),
    containerID: `${place.options.scheme}://${state.id}`,
  };
}

/**
 * Joins the runtime's message and the container's termination message. Each container may use an
 * equal share of the limit.
 */
function messageOf(state: ContainerState, { pod, messages }: PodObservation): string {
  const share = Math.floor(MESSAGES_BYTES_MAX / allContainers(pod).length);
  const texts = [state.message ?? "", messages.get(state.id) ?? ""].filter((text) => text !== "");
  return Buffer.from(texts.join(": ")).subarray(0, share).toString("utf8");
}

/** Formats a delay like Go's time.Duration: 100ms, 10s, 1m20s, 5m0s. */
function durationText(ms: number): string {
  if (ms < 1_000) return `${ms}ms`;
  const seconds = Math.round(ms / 1000);
  return seconds < 60 ? `${seconds}s` : `${Math.floor(seconds / 60)}m${seconds % 60}s`;
}
