import { EventType } from "../gen/kv.js";
import { type Change, StoredChange } from "./change.js";
import type { KeyHistory } from "./key-history.js";
import type { KeyIndex, KeyRange } from "./key-index.js";
import type { VersionLog } from "./version-log.js";

/** A key and the position of its next change. */
interface HistoryCursor {
  readonly history: KeyHistory;
  at: number;
}

/**
 * Yields the changes of a few keys from revision `from` on, in order. It merges their histories, so
 * it reads no change of another key. `from` must not have been compacted, and the store must not
 * change in the meantime.
 */
export function* changesOfKeys(
  { index, log }: { readonly index: KeyIndex; readonly log: VersionLog },
  range: KeyRange,
  from: number,
): Generator<Change> {
  const places: HistoryCursor[] = [];
  index.forEach(range, (_key, history) => {
    places.push({ history, at: history.positionAt(from - 1) + 1 });
  });
  for (let next = earliestCursor(places); next; next = earliestCursor(places)) {
    const { history } = next;
    const at = next.at++;
    const revision = history.mainAt(at);
    const type = history.isDeleteAt(at) ? EventType.DELETE : EventType.PUT;
    yield new StoredChange(
      history.key,
      { type, revision },
      log.locationOf(revision, history.subAt(at)),
    );
  }
}

function earliestCursor(places: readonly HistoryCursor[]): HistoryCursor | undefined {
  let first: HistoryCursor | undefined;
  for (const place of places) {
    if (place.at < place.history.count && (!first || isBefore(place, first))) first = place;
  }
  return first;
}

function isBefore(a: HistoryCursor, b: HistoryCursor): boolean {
  const difference = a.history.mainAt(a.at) - b.history.mainAt(b.at);
  return difference === 0 ? a.history.subAt(a.at) < b.history.subAt(b.at) : difference < 0;
}
