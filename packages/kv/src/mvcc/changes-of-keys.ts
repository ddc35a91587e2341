import { type Change, changeType, StoredChange } from "./change.ts";
import { isSingleKey, type KeyRange } from "./key-range.ts";
import type { IndexEntry } from "./keys/index-entry.ts";
import type { KeyIndex } from "./keys/key-index.ts";
import { AFTER_ALL, compareRevisions, endOf } from "./revision.ts";
import type { VersionLog } from "./version-log.ts";

/** The next change of a key, and its later ones. */
interface KeyChanges {
  next: IndexEntry | undefined;
  readonly later: Iterator<IndexEntry, undefined>;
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
  for (const entry of entriesOfKeys(index, range, from)) yield readChange(log, entry);
}

export function readChange(log: VersionLog, entry: IndexEntry): Change {
  const type = changeType(entry.version);
  return new StoredChange(entry.key, { type, revision: entry.main }, log.locationOf(entry));
}

/** Like `changesOfKeys`, without the values. */
export function* entriesOfKeys(
  index: KeyIndex,
  range: KeyRange,
  from: number,
): Generator<IndexEntry> {
  const keys: string[] = [];
  if (isSingleKey(range)) keys.push(range.start);
  else index.forEach(range, AFTER_ALL, (key) => void keys.push(key));
  const all = keys.map((key): KeyChanges => {
    const later = index.changesAfter(key, endOf(from - 1));
    return { next: later.next().value, later };
  });
  for (let changes = earliestOf(all); changes?.next; changes = earliestOf(all)) {
    yield changes.next;
    changes.next = changes.later.next().value;
  }
}

function earliestOf(all: readonly KeyChanges[]): KeyChanges | undefined {
  let first: KeyChanges | undefined;
  for (const changes of all) {
    if (changes.next && (!first?.next || compareRevisions(changes.next, first.next) < 0)) {
      first = changes;
    }
  }
  return first;
}
