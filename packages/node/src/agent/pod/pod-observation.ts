/** The state of one pod that planning and status reports are based on. */
import type { Container, Pod, PodStatus } from "@sagong/api/gen/core-v1";
import type { Health } from "@sagong/api/types";
import { type ContainerState, type ResourceLimits, START_ERROR } from "../runtime/runtime.js";
import type { PendingResize } from "./resize/pod-allocation.js";

export interface PodObservation {
  readonly pod: Pod;
  /**
   * The status that this agent reported last, which is the base for transition times. The pod's own
   * status is at least one write behind. If it were used, two successive reports would alternate
   * between different times forever.
   */
  readonly reported: PodStatus | undefined;
  readonly nowMs: number;
  readonly sandbox: ObservedSandbox | undefined;
  /** Time at which a failed creation of the sandbox is tried again. */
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
  /** Ids of containers with Docker's restart policy that ended with their node. They restart at once. */
  readonly interrupted: ReadonlySet<string>;
  /** Termination messages, keyed by container id. */
  readonly messages: ReadonlyMap<string, string>;
  /**
   * Names of containers whose ports are answered by another pod. Empty if the runtime gives each
   * pod its own network.
   */
  readonly withoutPort: ReadonlySet<string>;
  /** State of the volumes, or the reason why they are not ready. */
  readonly volumes: "pending" | "ready" | { readonly message: string };
  /** Reason why a requested resize is not applied yet. */
  readonly pendingResize: PendingResize | undefined;
  /** Reason why the agent itself ends the pod, independently of the API. */
  readonly eviction: PodEnd | undefined;
}

export interface ObservedSandbox {
  readonly id: string;
  readonly ip: string;
  /** Addresses of the pod, one per IP family. Default: only `ip`. */
  readonly ips?: readonly string[];
  /** Common limits of the containers. Undefined if unknown. */
  readonly limits?: ResourceLimits | undefined;
  /** See `PodSandbox.isReady`. */
  readonly isReady?: boolean | undefined;
}

export interface PodEnd {
  readonly reason: string;
  readonly message: string;
  /** Maximum grace period for the containers. Default: the pod's own. */
  readonly graceSeconds?: number;
  /**
   * Whether the node ends the pod for a reason of its own. This is reported as the condition
   * DisruptionTarget (KEP-3329).
   */
  readonly isDisruption?: boolean;
}

export interface ProbeResults {
  /** True if the startup probe has passed or there is none. */
  readonly started: boolean;
  /** True if the readiness probe passes or there is none. */
  readonly ready: boolean;
  /** Set if a liveness or startup probe has finally failed. The container must then be stopped. */
  readonly unhealthy: string | undefined;
  /** Result of a health check by Docker's rules, which replaces the readiness probe. */
  readonly health?: Health | undefined;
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
 * Whether the container counts for the restart policy: it had a process, or its program could not
 * be started. A container whose agent died before that is ignored.
 */
export function isAttempt({ startedAtMs, reason }: ContainerState): boolean {
  return startedAtMs !== undefined || reason === START_ERROR;
}

/** Whether the failed start counts as an attempt, so that the restart policy decides about the next one. */
export function isFailureOf(failure: StartFailure, ended: ContainerState | undefined): boolean {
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
