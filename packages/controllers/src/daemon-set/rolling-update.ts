/**
 * Updates a daemon set to a new template (rollingUpdate of kube-controller-manager's
 * pkg/controller/daemon). Pure.
 *
 * DU1 An available pod is only deleted while fewer than maxUnavailable nodes lack an available pod.
 *     Pods that are not available are replaced immediately.
 * DU2 With maxSurge, the new pod is created beside the old one. The old pod is deleted when the new
 *     one is available.
 */
import type { Stored } from "@sagong/api";
import type { DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { resolvePercent } from "@sagong/api/meta";
import { type AvailabilityOptions, isAvailable } from "@sagong/api/types";
import { isBeingDeleted } from "@sagong/client/controller";
import { isUpdated, type NodePods } from "./node-pods.ts";

export interface DaemonChange {
  /** Names of the nodes that need a new pod. */
  readonly create: readonly string[];
  readonly remove: readonly Stored<Pod>[];
}

export const NO_CHANGE: DaemonChange = { create: [], remove: [] };

export interface Rollout {
  readonly hash: string;
  readonly availability: AvailabilityOptions;
}

export function maxSurgeOf({ spec }: DaemonSet, nodeCount: number): number {
  const { type, rollingUpdate } = spec?.updateStrategy ?? {};
  return type === "OnDelete" ? 0 : resolvePercent(rollingUpdate?.maxSurge, nodeCount, "up");
}

/**
 * The next step of the update. Expects that every node already has the pods that it should have.
 */
export function planRolloutStep(
  daemonSet: DaemonSet,
  nodes: readonly NodePods[],
  rollout: Rollout,
): DaemonChange {
  const { type, rollingUpdate } = daemonSet.spec?.updateStrategy ?? {};
  if (type === "OnDelete") return NO_CHANGE;
  const wanted = nodes.filter(({ shouldRun }) => shouldRun).length;
  const maxSurge = maxSurgeOf(daemonSet, wanted);
  const states = nodes
    .filter(({ shouldRun, pods }) => shouldRun || pods.length > 0)
    .map((node) => stateOf(node, rollout));
  if (maxSurge > 0) return planSurge(states, maxSurge);
  const maxUnavailable = resolvePercent(rollingUpdate?.maxUnavailable ?? 1, wanted, "up");
  return replace(states, Math.max(1, maxUnavailable));
}

interface NodeState {
  readonly name: string;
  readonly old: Stored<Pod> | undefined;
  readonly isOldAvailable: boolean;
  readonly hasNew: boolean;
  readonly isNewAvailable: boolean;
}

function stateOf({ name, pods }: NodePods, { hash, availability }: Rollout): NodeState {
  const staying = pods.filter((pod) => !isBeingDeleted(pod));
  const fresh = staying.find((pod) => isUpdated(pod, hash));
  const old = staying.find((pod) => !isUpdated(pod, hash));
  return {
    name,
    old,
    isOldAvailable: old !== undefined && isAvailable(old, availability),
    hasNew: fresh !== undefined,
    isNewAvailable: fresh !== undefined && isAvailable(fresh, availability),
  };
}

function replace(states: readonly NodeState[], maxUnavailable: number): DaemonChange {
  const old = states.filter((state) => state.old && !state.hasNew);
  const unavailable = states.filter((one) =>
    old.includes(one) ? !one.isOldAvailable : !one.isNewAvailable,
  ).length;
  const room = Math.max(0, maxUnavailable - unavailable);
  const remove = [
    ...old.filter(({ isOldAvailable }) => !isOldAvailable),
    ...old.filter(({ isOldAvailable }) => isOldAvailable).slice(0, room),
  ];
  return { create: [], remove: remove.flatMap((state) => state.old ?? []) };
}

function planSurge(states: readonly NodeState[], maxSurge: number): DaemonChange {
  const old = states.filter((state) => state.old);
  const surging = old.filter(({ hasNew, isNewAvailable }) => hasNew && !isNewAvailable).length;
  const waiting = old.filter(({ hasNew }) => !hasNew);
  const room = Math.max(0, maxSurge - surging);
  const create = [
    ...waiting.filter(({ isOldAvailable }) => !isOldAvailable),
    ...waiting.filter(({ isOldAvailable }) => isOldAvailable).slice(0, room),
  ];
  return {
    create: create.map(({ name }) => name),
    remove: old.filter((state) => state.isNewAvailable).flatMap((state) => state.old ?? []),
  };
}
