/** Summary of a restore, with the same numbers as `snapshot status` of the same file. */
import type { RestoreResult } from "@sagong/kv/backup";

/**
 * The text says what it counts, because `snapshot status` also counts leases, users and internal
 * records.
 */
export function restoreSummary({ revision, versions }: RestoreResult, bump: number): string {
  return `revision ${revision - bump} with ${versions} versions of keys (other records not counted)`;
}

/** One line about the raised revision. Empty if the revision equals the backup's revision. */
export function revisionBumpText({ revision }: RestoreResult, bump: number): string {
  if (bump === 0) return "";
  return `raised the revision from ${revision - bump} to ${revision}, so that clients of the old store read everything again\n`;
}
