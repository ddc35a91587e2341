import type { RecordedChange } from "./record-codec.js";

/**
 * Keeps the first of a key's changes in each revision. A transaction of the store can change a key
 * twice, but no client can read the state in between.
 */
export function onePerRevision(changes: readonly RecordedChange[]): readonly RecordedChange[] {
  return changes.filter(({ version }, at) => version !== changes[at - 1]?.version);
}
