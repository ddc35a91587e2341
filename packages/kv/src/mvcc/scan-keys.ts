/** Walks over many keys in steps, for apply and for long reads. A slow disk is read on other threads. */
import { isSingleKey, type KeyRange } from "./key-range.ts";
import type { IndexEntry } from "./keys/index-entry.ts";
import type { MvccStore } from "./mvcc-store.ts";
import { endOf } from "./revision.ts";
import { BYTES_PER_KEY, type Steps, type Wait } from "./steps.ts";
import { LEASE_PREFIX_BYTES, rangeOfLease } from "./keys/lease-index.ts";

interface Scan extends KeyRange {
  readonly revision: number;
  /** Whether `visit` reads the values. */
  readonly readsValues?: boolean;
}

/** Fewer keys per step would spend too much time on finding the position in each run. */
const STEP_KEYS_MAX = 500;

/**
 * Visits the keys of a range that exist at a revision, in steps. `visit` may read or delete its key,
 * and returns true to stop.
 */
export function* scanKeys(
  store: Pick<MvccStore, "index" | "log" | "reads" | "limits" | "operations">,
  { start, end, revision, readsValues }: Scan,
  visit: (entry: IndexEntry) => boolean | void,
): Steps<void, Wait> {
  const { reads } = store;
  const upTo = endOf(revision);
  for (let next: string | undefined = start; next !== undefined;) {
    const rest: KeyRange = { start: next, end };
    const found: IndexEntry[] = [];
    let keys = 0;
    let lastKey: string | undefined;
    let hasMore = false;
    const collect = (keysMax: number): void =>
      store.index.forEach(rest, upTo, (key, entry) => {
        if (entry && entry.version > 0) found.push(entry);
        keys += 1 + key.length / BYTES_PER_KEY;
        lastKey = key;
        hasMore = keys >= keysMax && !isSingleKey(rest);
        return hasMore;
      });
    // The step ends at the first page that is missing, and the next one waits for that page.
    if (!reads.tryRead(() => collect(Math.min(STEP_KEYS_MAX, store.limits.sliceKeys)))) {
      hasMore = lastKey !== undefined;
      if (!hasMore) {
        yield reads.readAhead(() => store.index.lookUpStart(rest, upTo)) ?? 0;
        collect(1);
      }
    }
    next = hasMore ? `${lastKey}\0` : undefined;
    const want = (at: number): void => store.log.want(found[at] as IndexEntry); // In range.
    for (const [at, entry] of found.entries()) {
      if (readsValues) yield reads.readAheadFrom(at, found.length, want) ?? 0;
      store.operations.visitedKeys++;
      if (visit(entry) !== true) continue;
      next = undefined;
      break;
    }
    yield keys;
  }
}

/** Visits the keys that a lease has at the first step, in order. `visit` may delete its key. */
export function* scanLease(
  store: MvccStore,
  id: bigint,
  visit: (key: string) => void,
): Steps<void, Wait> {
  const { leases, log, reads, limits, operations, revision } = store;
  yield* scanKeys(
    { index: leases.index, log, reads, limits, operations },
    { ...rangeOfLease(id), revision },
    ({ key }) => {
      visit(key.slice(LEASE_PREFIX_BYTES));
    },
  );
}
