/** The observed state of one pod. Planning and status reports are based on this state. */
import { allContainers } from "@sagong/api";
import type { Container, Pod, PodCondition, PodStatus } from "@sagong/api/gen/core-v1";
import { type ContainerState, START_ERROR } from "../runtime/model/container-state.ts";
import type { ResourceLimits } from "../runtime/model/resource-limits.ts";
import type { PodRestarts, UnreadyCause } from "./pod-rules.ts";
import type { PendingResize } from "./resize/pod-allocation.ts";

export interface PodObservation {
  readonly pod: Pod;
  /**
   * The last status that this agent reported. Transition times are based on it. The pod's own
   * status lags by at least one write, so using that status would make successive reports alternate
   * between different times forever.
   */
  readonly reported: PodStatus | undefined;
  readonly nowMs: number;
  /** The answers of an add-on's `PodRules`. */
  readonly restarts?: PodRestarts | undefined;
  readonly unready?: UnreadyCause | undefined;
  readonly sandbox: ObservedSandbox | undefined;
  /** Time of the next attempt after creating the sandbox has failed. */
  readonly sandboxRetryAtMs?: number | undefined;
  /** All attempts of this pod's containers that the runtime still knows. */
  readonly containers: readonly ContainerState[];
  /** Probe results, keyed by container id. A container without an entry has not been probed. */
  readonly probes: ReadonlyMap<string, ProbeResults>;
  /** Starts that failed before a process existed, keyed by container name. */
  readonly startFailures: ReadonlyMap<string, StartFailure>;
  /** Names of containers that are being started or stopped. */
  readonly busy: ReadonlySet<string>;
  /** Ids of containers that were stopped because their spec has changed. They restart at once. */
  readonly replaced: ReadonlySet<string>;
  /**
   * Ids of the containers that existed when all containers of the pod were restarted. The pod then
   * begins again with its init containers.
   */
  readonly reset: ReadonlySet<string>;
  /** Ids of containers that were stopped together with their node. They restart without a delay. */
  readonly interrupted: ReadonlySet<string>;
  /** Termination messages, keyed by container id. */
  readonly messages: ReadonlyMap<string, string>;
  /**
   * Names of containers on whose ports another pod answers. Empty if the runtime gives each pod its
   * own network.
   */
  readonly withoutPort: ReadonlySet<string>;
  /** State of the volumes, or the reason why they are not ready. */
  readonly volumes: "pending" | "ready" | { readonly message: string };
  /** Explains why a requested resize has not been applied yet. */
  readonly pendingResize: PendingResize | undefined;
  /** Explains why the last attempt to apply a granted resize has failed. */
  readonly resizeError?: string | undefined;
  /** Explains why the agent itself is ending the pod, independently of the API. */
  readonly eviction: PodTermination | undefined;
}

export interface ObservedSandbox {
  readonly id: string;
  readonly ip: string;
  /** Addresses of the pod, one per IP family. Default: only `ip`. */
  readonly ips?: readonly string[];
  /** The limits that the containers share. Undefined if unknown. */
  readonly limits?: ResourceLimits | undefined;
  /** See `PodSandbox.isReady`. */
  readonly isReady?: boolean | undefined;
}

export interface PodTermination {
  readonly reason: string;
  readonly message: string;
  /** Maximum grace period for the containers. Default: the pod's own. */
  readonly graceSeconds?: number;
  /**
   * Whether the node ends the pod for the node's own reasons. Reported as the condition
   * DisruptionTarget (KEP-3329).
   */
  readonly isDisruption?: boolean;
}

export interface ProbeResults {
  /** True if the startup probe has passed or there is none. */
  readonly started: boolean;
  /** True if the readiness probe passes or there is none. */
  readonly ready: boolean;
  /**
   * Set once a liveness or startup probe has reached its failure threshold. The container must then
   * be stopped.
   */
  readonly unhealthy: string | undefined;
  /** The pod condition that an add-on's check reports. */
  readonly condition?: Pick<PodCondition, "type" | "status" | "reason" | "message"> | undefined;
}

export interface StartFailure {
  readonly reason: string;
  readonly message: string;
  readonly atMs: number;
  /** Number of failed starts in a row. */
  readonly count: number;
  /** Set if the runtime had already created a container. */
  readonly containerId?: string | undefined;
}

export interface Attempts {
  readonly current: ContainerState | undefined;
  readonly previous: ContainerState | undefined;
}

/**
 * Whether the container counts as an attempt for the restart policy. A container counts if it had a
 * process, or if its program failed to start. A container is ignored if its agent died before
 * either happened.
 */
export function isAttempt({ startedAtMs, reason }: ContainerState): boolean {
  return startedAtMs !== undefined || reason === START_ERROR;
}

/**
 * Whether the failed start counts as an attempt. If it does, the restart policy decides about the
 * next attempt.
 */
export function failureCountsAsAttempt(
  failure: StartFailure,
  ended: ContainerState | undefined,
): boolean {
  return failure.containerId !== undefined && failure.containerId === ended?.id;
}

/** Returns the latest two attempts of the container `name`. */
export function attemptsOf(
  observation: Pick<PodObservation, "containers">,
  name: string,
): Attempts {
  let current: ContainerState | undefined;
  let previous: ContainerState | undefined;
  for (const container of observation.containers) {
    if (container.name !== name || !isAttempt(container)) continue;
    if (!current || container.attempt > current.attempt) {
      previous = current;
      current = container;
    } else if (!previous || container.attempt > previous.attempt) {
      previous = container;
    }
  }
  return { current, previous };
}

export function isInit({ spec }: Pod, container: Container): boolean {
  return spec?.initContainers?.includes(container) ?? false;
}

/** Whether the container is a sidecar: an init container that runs during the pod's whole life (KEP-753). */
export function isSidecar(pod: Pod, container: Container): boolean {
  return container.restartPolicy === "Always" && isInit(pod, container);
}

/**
 * Whether the container was added to a running pod for debugging (KEP-277). It starts once and
 * never restarts.
 */
export function isEphemeral({ spec }: Pod, { name }: Pick<Container, "name">): boolean {
  return spec?.ephemeralContainers?.some((one) => one.name === name) ?? false;
}

export function isTerminating(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp !== undefined;
}

/** Whether the pod is being deleted, and none of its containers runs or is starting. */
export function hasTerminated({ pod, containers, busy }: PodObservation): boolean {
  return (
    isTerminating(pod) &&
    !containers.some((one) => isAttempt(one) && one.phase !== "exited") &&
    !allContainers(pod).some(({ name }) => busy.has(name))
  );
}
