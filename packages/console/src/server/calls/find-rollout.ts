/** Searches a workload's history for the rollout that a change started. */
import type { KubeObject } from "@sagong/api";
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import {
  daemonSetStatus,
  deploymentStatus,
  ObjectError,
  statefulSetStatus,
  type ToldChange,
} from "@sagong/client/objects";
import type { Rollout } from "../../protocol/timeline.ts";

/**
 * Functions that compute rollout progress, by workload kind. The kind determines the object's type.
 */
const PROGRESS: Readonly<Record<string, (object: KubeObject) => RolloutProgress>> = {
  Deployment: (object) => deploymentStatus(object as Deployment),
  DaemonSet: (object) => daemonSetStatus(object as DaemonSet),
  StatefulSet: (object) => statefulSetStatus(object as StatefulSet),
};

type RolloutProgress = ReturnType<typeof deploymentStatus>;

/**
 * `changes`: all changes of the workload, oldest first. `toMs`: end of the timeline. Returns
 * undefined if the change at `index` began no rollout.
 */
export function findRollout(
  changes: readonly ToldChange[],
  index: number,
  { kind, toMs }: { readonly kind: string; readonly toMs: number },
): Rollout | undefined {
  const progress = PROGRESS[kind];
  const start = changes[index];
  if (!progress || !start || !beginsRollout(start)) return undefined;
  let text = "not begun";
  for (const change of changes.slice(index)) {
    const atMs = Date.parse(change.time ?? "");
    if (!change.object) return { toMs: atMs, isDone: false, text: "ended by the deletion" };
    if (change !== start && beginsRollout(change)) {
      return { toMs: atMs, isDone: false, text: "replaced by the next rollout" };
    }
    const state = progressOf(change.object, progress);
    if (state.isDone) return { toMs: atMs, isDone: true, text: "complete" };
    text = state.text.trim();
  }
  return { toMs, isDone: false, text };
}

function beginsRollout({ what, fields }: ToldChange): boolean {
  return what === "created" || fields.some(({ field }) => field.startsWith("spec.template"));
}

/** A failed rollout, such as one that exceeded its deadline, continues and can still be completed. */
function progressOf(
  object: KubeObject,
  progress: (object: KubeObject) => RolloutProgress,
): RolloutProgress {
  try {
    return progress(object);
  } catch (error) {
    if (!(error instanceof ObjectError)) throw error;
    return { isDone: false, text: error.message };
  }
}
