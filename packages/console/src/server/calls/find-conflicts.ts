/** Finds conflicts: fields that this edit and another client have set to different values. */
import type { KubeObject } from "@sagong/api";
import { changedFields, type FieldChange } from "@sagong/api/patch";

export interface EditVersions {
  /** The object when the edit began. */
  readonly before: KubeObject;
  readonly after: KubeObject;
  /** The object on the server. */
  readonly current: KubeObject;
}

/** Returns the other user's conflicting changes, with their values on the server. */
export function findConflicts({ before, after, current }: EditVersions): readonly FieldChange[] {
  const own = changedFields(before, after);
  const differences = changedFields(current, after);
  return changedFields(before, current).filter(({ field }) =>
    [own, differences].every((changes) => changes.some((one) => overlaps(one.field, field))),
  );
}

function overlaps(one: string, other: string): boolean {
  const [short, long] = one.length < other.length ? [one, other] : [other, one];
  return long === short || [".", "["].some((next) => long.startsWith(`${short}${next}`));
}
