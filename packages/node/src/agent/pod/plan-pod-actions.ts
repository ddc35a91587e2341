/**
 * Plans the next actions for one pod. This is a pure function of the observed state, so an agent
 * that restarts after a crash continues at the same point. The rules are the kubelet's:
 *
 *   sandbox ▶ volumes ▶ init containers one by one (sidecars: started, then the next) ▶ main containers
 *   an ended container restarts according to its restart policy and backoff
 *   if its rule says so, all containers end, and the pod begins again with its init containers
 *   ephemeral containers start once, independently of the others
 *   deletion, eviction, deadline: stop all (main containers first, then sidecars in reverse) ▶ teardown
 *
 * This module only decides; the worker acts. Nothing is planned for a container that is busy.
 */
import { allContainers } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { type GracePeriodOverrides, graceMsOf } from "./grace-period.ts";
import {
  attemptsOf,
  isAttempt,
  isEphemeral,
  failureCountsAsAttempt,
  isInit,
  isSidecar,
  isTerminating,
  type PodObservation,
} from "./pod-observation.ts";
import { requiredResizeAction } from "./resize/container-resources.ts";
import { podLimitsMatch } from "./resize/resource-limits.ts";
import { restartDelayMs } from "./restart-backoff.ts";
import { shouldRestart, shouldRestartAll } from "./restart-policy.ts";
import { backOffAtMs, startFailureDelayMs } from "./start-failure-backoff.ts";

export type PodAction =
  | { readonly kind: "run-sandbox" }
  /** Releases the network of a pod that will not run again. */
  | { readonly kind: "stop-sandbox" }
  | { readonly kind: "prepare-volumes" }
  | {
      readonly kind: "start-container";
      readonly container: Container;
      readonly attempt: number;
      readonly previous: ContainerState | undefined;
    }
  | {
      readonly kind: "stop-container";
      readonly container: Container;
      readonly containerId: string;
      readonly graceMs: number;
      readonly message: string;
      /** Ids of containers whose end the stop signal waits for, within the grace period. */
      readonly after?: readonly string[];
      /** Whether the container's spec has changed. If so, it restarts regardless of its restart policy. */
      readonly isReplaced: boolean;
    }
  /** Applies resources that were allocated after the container started. */
  | {
      readonly kind: "resize-container";
      readonly container: Container;
      readonly containerId: string;
    }
  /** Restarts the pod from its init containers, after all containers have ended. */
  | { readonly kind: "reset-containers" }
  /** Applies the pod-level resources, after the containers' resources. */
  | { readonly kind: "resize-pod" }
  /** Cleans up a pod that must be removed, after all its containers have ended. */
  | { readonly kind: "teardown" };

export interface PodPlan {
  readonly actions: readonly PodAction[];
  /**
   * Time at which to plan again if nothing happens earlier: when a backoff or a deadline expires.
   */
  readonly wakeAtMs: number | undefined;
}

export function planPod(observation: PodObservation): PodPlan {
  const { pod } = observation;
  if (isTerminating(pod)) return planTermination(observation);
  // The object and its logs stay until somebody deletes the pod.
  if (observation.eviction || hasFinalPhase(observation)) return planStopRemaining(observation);
  if (!observation.sandbox || observation.sandbox.isReady === false)
    return planSandbox(observation);
  if (observation.volumes !== "ready") return planOf([{ kind: "prepare-volumes" }]);
  if (findRestartAllTrigger(observation)) return planRestartAll(observation);
  const wakes: number[] = [];
  const actions = [...planContainers(observation, wakes), ...planPodResize(observation)];
  const deadlineMs = activeDeadlineMs(pod);
  if (deadlineMs !== undefined) wakes.push(deadlineMs);
  return { actions, wakeAtMs: wakes.length > 0 ? Math.min(...wakes) : undefined };
}

/** Time at which spec.activeDeadlineSeconds ends the pod. Undefined without a limit. */
export function activeDeadlineMs(pod: Pod): number | undefined {
  const seconds = pod.spec?.activeDeadlineSeconds;
  const start = pod.status?.startTime;
  if (seconds === undefined || start === undefined) return undefined;
  return Date.parse(start) + Number(seconds) * 1000;
}

/** Whether the pod's phase is final: every main container has ended and none will restart. */
export function hasFinalPhase(observation: PodObservation): boolean {
  const { pod } = observation;
  if (hasEnded(pod)) return true;
  if (findFailedInitContainer(observation)) return true;
  if (observation.restarts?.staysRunning) return false;
  const containers = pod.spec?.containers ?? [];
  return (
    containers.length > 0 &&
    containers.every((container) => {
      const { current } = attemptsOf(observation, container.name);
      return current?.phase === "exited" && !willRestart(observation, container, current);
    })
  );
}

/** Returns the init container that failed and will not restart, which ends the pod. */
export function findFailedInitContainer(observation: PodObservation): ContainerState | undefined {
  for (const container of observation.pod.spec?.initContainers ?? []) {
    const { current } = attemptsOf(observation, container.name);
    if (current?.phase !== "exited" || current.exitCode === 0) continue;
    if (!willRestart(observation, container, current)) return current;
  }
  return undefined;
}

/** Whether all init containers are done, so that the main containers may run. */
export function isInitialized(observation: PodObservation): boolean {
  return nextInitContainer(observation) === undefined;
}

/** Whether an ended container restarts, now or after its backoff. */
export function willRestart(
  observation: PodObservation,
  container: Container,
  ended: ContainerState,
): boolean {
  const { pod, replaced, reset, restarts } = observation;
  if (isEphemeral(pod, container)) return false;
  const request = restarts?.openRequest(container, ended);
  if (request) return request === "restart";
  if (isSidecar(pod, container) || replaced.has(ended.id) || reset.has(ended.id)) return true;
  if (findRestartAllTrigger(observation)) return true;
  if (isInit(pod, container) && ended.exitCode === 0) return false;
  if (restarts?.covers(container))
    return observation.interrupted.has(ended.id) || restarts.shouldRestart(ended);
  return shouldRestart(pod, container, ended.exitCode ?? 137);
}

/** Delay before an ended container restarts. Containers that the agent has ended restart at once. */
export function delayBeforeRestartMs(
  observation: PodObservation,
  container: Container,
  ended: ContainerState,
): number {
  const { restarts } = observation;
  const isEndedByAgent =
    observation.replaced.has(ended.id) || isRestartedExternally(observation, container, ended);
  if (isEndedByAgent || restarts?.openRequest(container, ended)) return 0;
  return restarts?.covers(container) ? restarts.delayMs(ended) : restartDelayMs(ended);
}

/**
 * Whether the container restarts only because its node was stopped, or because another container
 * triggered a restart of the whole pod.
 */
function isRestartedExternally(
  { reset, interrupted }: PodObservation,
  container: Container,
  ended: ContainerState,
): boolean {
  if (interrupted.has(ended.id)) return true;
  return reset.has(ended.id) && !shouldRestartAll(container, ended.exitCode ?? 137);
}

/** Returns the container whose exit restarts all of the pod's containers (KEP-5532). */
export function findRestartAllTrigger(observation: PodObservation): Container | undefined {
  const { initContainers = [], containers = [] } = observation.pod.spec ?? {};
  return [...initContainers, ...containers].find((container) => {
    const { current } = attemptsOf(observation, container.name);
    const isNew = current?.phase === "exited" && !observation.reset.has(current.id);
    return isNew && shouldRestartAll(container, current.exitCode ?? 137);
  });
}

/** Ends all containers, without their grace period. */
function planRestartAll(observation: PodObservation): PodPlan {
  const { pod, busy } = observation;
  const { initContainers = [], containers = [] } = pod.spec ?? {};
  const all = [...initContainers, ...containers];
  const alive = all.flatMap((container) => {
    const { current } = attemptsOf(observation, container.name);
    return current && current.phase !== "exited" ? [{ container, containerId: current.id }] : [];
  });
  const message = "restarting all containers of the pod";
  const stops = alive
    .filter(({ container }) => !busy.has(container.name))
    .map(({ container, containerId }) =>
      stopAction(pod, container, {
        containerId,
        message: `Stopping container ${container.name}: ${message}`,
        graceSecondsMax: 0,
      }),
    );
  const isWaiting = alive.length > 0 || all.some(({ name }) => busy.has(name));
  return planOf(isWaiting ? stops : [{ kind: "reset-containers" }]);
}

function planOf(actions: readonly PodAction[]): PodPlan {
  return { actions, wakeAtMs: undefined };
}

function nextInitContainer(observation: PodObservation): Container | undefined {
  // After a main container has run, init containers are not repeated, even if they were removed.
  if (hasMainContainerStarted(observation)) return undefined;
  return (observation.pod.spec?.initContainers ?? []).find((container) => {
    const { current } = attemptsOf(observation, container.name);
    if (!isSidecar(observation.pod, container)) {
      const isDone = current?.phase === "exited" && current.exitCode === 0;
      return !isDone || observation.reset.has(current.id);
    }
    return !(current?.phase === "running" && observation.probes.get(current.id)?.started === true);
  });
}

function hasMainContainerStarted(observation: PodObservation): boolean {
  const names = new Set(observation.pod.spec?.containers.map(({ name }) => name));
  return observation.containers.some(
    (one) => names.has(one.name) && isAttempt(one) && !observation.reset.has(one.id),
  );
}

function planContainers(observation: PodObservation, wakes: number[]): PodAction[] {
  const { pod } = observation;
  const pendingInit = nextInitContainer(observation);
  const actions = (pod.spec?.ephemeralContainers ?? []).flatMap((container) =>
    planContainer(observation, container, wakes),
  );
  for (const container of pod.spec?.initContainers ?? []) {
    // Keep running sidecars alive. Start only the next regular init container.
    if (container === pendingInit || isSidecar(pod, container)) {
      actions.push(...planContainer(observation, container, wakes));
    }
    if (container === pendingInit) return actions;
  }
  for (const container of pod.spec?.containers ?? []) {
    actions.push(...planContainer(observation, container, wakes));
  }
  return actions;
}

function planContainer(
  observation: PodObservation,
  container: Container,
  wakes: number[],
): PodAction[] {
  if (observation.busy.has(container.name)) return [];
  const { current } = attemptsOf(observation, container.name);
  const start = (attempt: number): PodAction[] => [
    { kind: "start-container", container, attempt, previous: current },
  ];
  const failure = observation.startFailures.get(container.name);
  if (failure) {
    const atMs = backOffAtMs(failure) ?? 0;
    if (observation.nowMs < atMs) wakes.push(atMs);
    const readyAtMs = failure.atMs + startFailureDelayMs(failure.count, failure.reason);
    if (!failureCountsAsAttempt(failure, current) && observation.nowMs < readyAtMs) {
      wakes.push(readyAtMs);
      return [];
    }
  }
  if (!current) return observation.restarts?.openRequest(container, current) ? [] : start(0);
  if (isEphemeral(observation.pod, container)) {
    // Pod-level limits also apply to ephemeral containers.
    const needsResize =
      current.phase === "running" && requiredResizeAction(observation.pod, container, current);
    return needsResize ? [{ kind: "resize-container", container, containerId: current.id }] : [];
  }
  if (current.phase === "running") return planRunning(observation, container, current);
  return planRestart(observation, { container, ended: current, wakes });
}

/**
 * Plans the actions for a running container. Only changes to image and resources matter, as in the
 * kubelet's container hash. Other fields cannot change.
 */
function planRunning(
  { pod, probes, restarts }: PodObservation,
  container: Container,
  { id: containerId, image, annotations }: ContainerState,
): PodAction[] {
  const request = restarts?.openRequest(container, { annotations });
  if (request) {
    const message = `Stopping container ${container.name}: a ${request} was requested`;
    return [stopAction(pod, container, { containerId, message })];
  }
  const isLasting = !isInit(pod, container) || isSidecar(pod, container);
  const resize = requiredResizeAction(pod, container, { annotations });
  if (isLasting && resize === "restart") {
    const message = `Container ${container.name} resize requires restart`;
    return [{ ...stopAction(pod, container, { containerId, message }), isReplaced: true }];
  }
  if (isLasting && image !== (container.image ?? "")) {
    const what = isInit(pod, container) ? "Init container" : "Container";
    const message = `${what} ${container.name} definition changed, will be restarted`;
    return [{ ...stopAction(pod, container, { containerId, message }), isReplaced: true }];
  }
  const { started, unhealthy: message } = probes.get(containerId) ?? {};
  if (message === undefined) {
    return resize ? [{ kind: "resize-container", container, containerId }] : [];
  }
  const probe = started ? container.livenessProbe : container.startupProbe;
  const graceSeconds = probe?.terminationGracePeriodSeconds;
  return [stopAction(pod, container, { containerId, message, graceSeconds })];
}

/**
 * Plans the pod's resize, which happens after its containers are resized. Until then, the pod's
 * limits cover both the old and the new size (`limitsDuringResize`).
 */
function planPodResize(observation: PodObservation): PodAction[] {
  const { pod, sandbox, containers } = observation;
  const isKnown = sandbox?.limits !== undefined;
  if (isKnown ? podLimitsMatch(sandbox.limits, pod) : !pod.spec?.resources) return [];
  const isChanging = allContainers(pod).some((container) => {
    const { current } = attemptsOf(observation, container.name);
    return (
      current?.phase === "running" && requiredResizeAction(pod, container, current) !== undefined
    );
  });
  return isChanging || containers.length === 0 ? [] : [{ kind: "resize-pod" }];
}

function planRestart(
  observation: PodObservation,
  { container, ended, wakes }: { container: Container; ended: ContainerState; wakes: number[] },
): PodAction[] {
  if (!willRestart(observation, container, ended)) return [];
  const delayMs = delayBeforeRestartMs(observation, container, ended);
  const readyAtMs = (ended.finishedAtMs ?? 0) + delayMs;
  if (observation.nowMs < readyAtMs) {
    wakes.push(readyAtMs);
    return [];
  }
  // The backoff does not grow if the container has not caused the restart.
  const previous = isRestartedExternally(observation, container, ended) ? undefined : ended;
  return [{ kind: "start-container", container, attempt: ended.attempt + 1, previous }];
}

/**
 * Stops the main containers together, and then the sidecars one by one in the reverse order of
 * their start. All containers share one grace period, so their preStop hooks start together.
 */
function planTermination(observation: PodObservation): PodPlan {
  const { pod, busy, eviction } = observation;
  const inits = pod.spec?.initContainers ?? [];
  const sidecars = inits.filter((init) => isSidecar(pod, init));
  const others = inits.filter((init) => !sidecars.includes(init));
  const waves: readonly (readonly Container[])[] = [
    [...(pod.spec?.containers ?? []), ...others, ...(pod.spec?.ephemeralContainers ?? [])],
    ...sidecars.toReversed().map((sidecar) => [sidecar]),
  ];
  const stops: PodAction[] = [];
  const aliveIds: string[] = [];
  for (const wave of waves) {
    const after = [...aliveIds];
    let isStarting = false;
    for (const container of wave) {
      const { current } = attemptsOf(observation, container.name);
      if (!current || current.phase === "exited") {
        isStarting ||= busy.has(container.name);
        continue;
      }
      aliveIds.push(current.id);
      if (busy.has(container.name)) continue;
      const reason = {
        containerId: current.id,
        message: "",
        graceSecondsMax: eviction?.graceSeconds,
      };
      stops.push({ ...stopAction(pod, container, reason), after });
    }
    // Later waves must also wait for a container that is starting, but its id is not known yet.
    if (isStarting) break;
  }
  if (aliveIds.length > 0) return planOf(stops);
  // Wait for running actions. Otherwise they could create something for the pod after its teardown.
  return planOf(busy.size > 0 ? [] : [{ kind: "teardown" }]);
}

/** Stops the remaining containers, but keeps their files. */
function planStopRemaining(observation: PodObservation): PodPlan {
  const { actions } = planTermination(observation);
  if (!actions.some(({ kind }) => kind === "teardown")) return planOf(actions);
  return planOf(observation.sandbox?.isReady ? [{ kind: "stop-sandbox" }] : []);
}

function planSandbox({ sandboxRetryAtMs, nowMs }: PodObservation): PodPlan {
  if (sandboxRetryAtMs !== undefined && nowMs < sandboxRetryAtMs) {
    return { actions: [], wakeAtMs: sandboxRetryAtMs };
  }
  return planOf([{ kind: "run-sandbox" }]);
}

interface StopReason extends GracePeriodOverrides {
  readonly containerId: string;
  readonly message: string;
}

function stopAction(
  pod: Pod,
  container: Container,
  { containerId, message, ...choice }: StopReason,
): Extract<PodAction, { kind: "stop-container" }> {
  const graceMs = graceMsOf(pod, choice);
  return { kind: "stop-container", container, containerId, graceMs, message, isReplaced: false };
}
