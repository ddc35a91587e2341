/**
 * Orders containers for a node shutdown (KEP-2000). Ordinary pods stop first. Pods that the cluster
 * itself needs, such as DNS, stop last, so that ordinary pods can use them until the end. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { specGracePeriodMs } from "../pod/grace-period.ts";
import { isCritical } from "../pressure/choose-victim.ts";

export interface ShutdownGrace {
  /** Total time for all pods. */
  readonly graceMs: number;
  /** Part of the time that is reserved for critical pods, if there are any. */
  readonly criticalMs: number;
}

/** A container to stop, and its grace period. */
export interface ContainerStop {
  readonly containerId: string;
  readonly graceMs: number;
}

export interface RunningContainer {
  readonly containerId: string;
  /** Undefined if the agent does not know the pod. The container is then stopped in the first wave. */
  readonly pod: Pod | undefined;
}

/** Returns the waves, to be stopped one after the other. Containers of a wave are stopped together. */
export function planShutdownGroups(
  running: readonly RunningContainer[],
  { graceMs, criticalMs }: ShutdownGrace,
): readonly (readonly ContainerStop[])[] {
  const isLast = ({ pod }: RunningContainer): boolean => pod !== undefined && isCritical(pod);
  const [first, last] = [running.filter((one) => !isLast(one)), running.filter(isLast)];
  const lastMs = first.length === 0 ? graceMs : Math.min(criticalMs, graceMs);
  const firstMs = last.length === 0 ? graceMs : graceMs - lastMs;
  return [toContainerStops(first, firstMs), toContainerStops(last, lastMs)].filter(
    (wave) => wave.length > 0,
  );
}

/** A pod never gets a longer grace period than its own. */
function toContainerStops(running: readonly RunningContainer[], mostMs: number): ContainerStop[] {
  return running.map(({ containerId, pod }) => ({
    containerId,
    graceMs: Math.min(specGracePeriodMs(pod?.spec), mostMs),
  }));
}
