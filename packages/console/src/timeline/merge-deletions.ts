/**
 * A deletion starts with a user's request. Afterwards controllers remove the finalizers and the
 * object. Shows this as one change, by the user who requested it. Pure.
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
    if (isEnding(before)) return [];
    if (!isEnding(change.object)) return [change];
    const { object: _object, ...request } = change;
    return [{ ...request, what: "deleted", fields: [] }];
  });
}

function isEnding(object: KubeObject | undefined): boolean {
  return object?.metadata.deletionTimestamp !== undefined;
}
