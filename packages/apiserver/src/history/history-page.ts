/** Selects the changes of one page of an object's history. Pure. */
import type { RecordedChange } from "./record-codec.ts";

export interface PageQuery {
  /** The page has only changes with lower revisions. */
  readonly before: number;
  /** The history begins with this revision. Default: with its oldest change. */
  readonly since?: number;
  /** Maximum number of changes. */
  readonly limit: number;
  /** Maximum size of the stored objects. A page has at least one change, whatever its size. */
  readonly maxBytes: number;
}

export const ALL_CHANGES: PageQuery = { before: Infinity, limit: Infinity, maxBytes: Infinity };

export interface PageChanges {
  /** The change before the page. Undefined if the page begins with the oldest change. */
  readonly older: RecordedChange | undefined;
  readonly steps: readonly RecordedChange[];
  /** The change after the page. It contains the result of the page's last change. */
  readonly newer: RecordedChange | undefined;
}

/**
 * Selects the latest changes that fit on the page. `changes` must belong to one key, oldest first,
 * with one change per revision.
 */
export function selectPage(changes: readonly RecordedChange[], query: PageQuery): PageChanges {
  const end = changes.findLastIndex(({ version }) => version < query.before) + 1;
  let [start, bytes] = [end, 0];
  for (; start > 0 && end - start < query.limit; start--) {
    bytes += changes[start - 1]?.before?.bytes.length ?? 0;
    if (bytes > query.maxBytes && start < end) break;
  }
  return { older: changes[start - 1], steps: changes.slice(start, end), newer: changes[end] };
}

/** Drops the changes that the page will never need, even if more changes are added later. */
export function keepChangesForPage(
  changes: readonly RecordedChange[],
  query: PageQuery,
): RecordedChange[] {
  const { older, steps, newer } = selectPage(changes, query);
  return [...(older ? [older] : []), ...steps, ...(newer ? [newer] : [])];
}
