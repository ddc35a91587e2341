/**
 * Updates the field owners after a write that is not an apply. The writer becomes the only owner of
 * the fields that it wrote.
 */
import { difference, type FieldSet, isEmptySet, union } from "./field-set.ts";
import { type FieldManager, isSameManager, type ManagedEntry } from "./managers.ts";
import type { ChangesByVersion } from "./object-api-version.ts";

export interface OwnerUpdate {
  readonly writer: FieldManager;
  readonly changesIn: ChangesByVersion;
  /** The current time in the format of metav1.Time. */
  readonly nowText: string;
}

/** Returns the new entries, or the same ones if no owner changed. */
export function updateOwners(
  entries: readonly ManagedEntry[],
  { writer, changesIn, nowText }: OwnerUpdate,
): readonly ManagedEntry[] {
  const changes = changesIn(writer.apiVersion);
  if (!changes || (isEmptySet(changes.written) && isEmptySet(changes.removed))) return entries;
  const { written, removed } = changes;
  const own = entries.find((entry) => isSameManager(entry, writer));
  const others = withoutChangedFields(
    entries.filter((entry) => entry !== own),
    changesIn,
  );
  const fields = union(own ? difference(own.fields, removed) : {}, written);
  if (isEmptySet(fields)) return others;
  const time = isEmptySet(written) ? own?.time : nowText;
  return [...others, { ...writer, ...(time ? { time } : {}), fields }];
}

/** Removes the fields that another manager wrote or deleted. Entries without remaining fields are removed too. */
export function withoutChangedFields(
  entries: readonly ManagedEntry[],
  changesIn: ChangesByVersion,
): readonly ManagedEntry[] {
  return entries.flatMap((entry) => {
    const changes = changesIn(entry.apiVersion);
    if (!changes) return [];
    const kept = difference(difference(entry.fields, changes.written), changes.removed);
    return withFields(entry, kept);
  });
}

function withFields(entry: ManagedEntry, fields: FieldSet): readonly ManagedEntry[] {
  if (isEmptySet(fields)) return [];
  return [fields === entry.fields ? entry : { ...entry, fields }];
}
