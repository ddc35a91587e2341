/**
 * Merges the steps of a deletion into one change, attributed to the user who requested it. A
 * deletion starts with that request, and controllers then remove the finalizers and the object.
 * Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { ToldChange } from "@sagong/client/objects";

/** `first`: the object before the first change. `changes`: oldest first. */
export function mergeDeletions(
  first: KubeObject | undefined,
  changes: readonly ToldChange[],
): readonly ToldChange[] {
  return changes.flatMap((change, index) => {
    const before = index === 0 ? first : changes[index - 1]?.object;
    if (isTerminating(before)) return [];
    if (!isTerminating(change.object)) return [change];
    const { object: _object, ...request } = change;
    return [{ ...request, what: "deleted", fields: [] }];
  });
}

function isTerminating(object: KubeObject | undefined): boolean {
  return object?.metadata.deletionTimestamp !== undefined;
}
