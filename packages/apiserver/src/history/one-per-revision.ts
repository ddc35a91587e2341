import type { RecordedChange } from "./record-codec.ts";

/**
 * Keeps only a key's first change in each revision. A store transaction can change a key twice, but
 * no client can read the state in between.
 */
export function firstChangePerRevision(
  changes: readonly RecordedChange[],
): readonly RecordedChange[] {
  return changes.filter(({ version }, at) => version !== changes[at - 1]?.version);
}
