/** Predicts what the undo of several changes would do to pods and nodes. */
import { keyOf } from "@sagong/api";
import type { UndoStep } from "@sagong/client/objects";
import { chainChanges, put, remove } from "./changes.ts";
import { copyCluster } from "./copy-cluster.ts";
import { type Outcome, predictChange } from "./predict-change.ts";

export async function predictUndo(
  session: Parameters<typeof copyCluster>[0],
  steps: readonly UndoStep[],
): Promise<Outcome> {
  const namespaces = [...new Set(steps.flatMap(({ namespace }) => namespace ?? []))];
  const copy = await copyCluster(session, namespaces.length > 0 ? namespaces : undefined);
  const changes = steps.map((step) =>
    step.action === "delete"
      ? remove(step.resource, keyOf(step.object))
      : put(step.resource, step.object),
  );
  return predictChange(copy, chainChanges(changes));
}
