/** Decides which actions a type or an object offers. Pure. */
import type { KubeObject } from "@sagong/api";
import { isRecord } from "@sagong/base";
import type { ActionName, ObjectAction } from "../protocol/actions.ts";

const ACTIONS_BY_TYPE: ReadonlyMap<string, readonly ObjectAction[]> = new Map([
  ["deployments.apps", ["restart", "scale", "suspend", "resume"]],
  ["statefulsets.apps", ["restart", "scale"]],
  ["daemonsets.apps", ["restart"]],
  ["replicasets.apps", ["scale"]],
  ["replicationcontrollers", ["scale"]],
  ["cronjobs.batch", ["run", "suspend", "resume"]],
  ["jobs.batch", ["suspend", "resume"]],
  ["nodes", ["cordon", "uncordon", "drain"]],
]);

/** The usual action comes first, and `delete` comes last. */
export function actionsOfType(type: string): readonly ActionName[] {
  return [...(ACTIONS_BY_TYPE.get(type) ?? []), "edit", "delete"];
}

/** Omits the actions that would have no effect on the object in its present state. */
export function actionsOfObject(type: string, object: KubeObject): readonly ActionName[] {
  const { spec, status }: Readonly<Record<string, unknown>> = { ...object };
  const { paused, suspend, unschedulable } = isRecord(spec) ? spec : {};
  const isSuspended = paused === true || suspend === true;
  const hasEnded = type === "jobs.batch" && hasJobEnded(status);
  const isEndingPod = type === "pods" && object.metadata.deletionTimestamp !== undefined;
  const isUseful: Partial<Record<ActionName, boolean>> = {
    restart: !isSuspended,
    suspend: !isSuspended && !hasEnded,
    resume: isSuspended,
    cordon: unschedulable !== true,
    uncordon: unschedulable === true,
  };
  return actionsOfType(type)
    .filter((name) => isUseful[name] ?? true)
    .map((name) => (name === "delete" && isEndingPod ? "force" : name))
    .toSorted((a, b) => Number(b === "resume") - Number(a === "resume"));
}

function hasJobEnded(status: unknown): boolean {
  const conditions = isRecord(status) ? status["conditions"] : undefined;
  return (Array.isArray(conditions) ? conditions.filter(isRecord) : []).some(
    (one) => one["status"] === "True" && (one["type"] === "Complete" || one["type"] === "Failed"),
  );
}
