import type { KeyRange } from "./key-range.js";
import type { IndexEntry } from "./keys/index-entry.js";
import type { MvccStore } from "./mvcc-store.js";
import { endOf } from "./revision.js";
import { BYTES_PER_KEY, type Steps } from "./steps.js";
import { LEASE_PREFIX_BYTES, rangeOfLease } from "./keys/lease-index.js";

/** Fewer keys per step would spend too much time on finding the position in each run. */
const STEP_KEYS_MAX = 500;

/**
 * Visits the keys of a range that exist at a revision, in steps. `visit` may read or delete its key,
 * and returns true to stop.
 */
export function* scanKeys(
  store: Pick<MvccStore, "index" | "log" | "limits" | "operations">,
  { start, end, revision }: KeyRange & { readonly revision: number },
  visit: (entry: IndexEntry) => boolean | void,
): Steps<void> {
  const keysMax = Math.min(STEP_KEYS_MAX, store.limits.sliceKeys);
  for (let next: string | undefined = start; next !== undefined;) {
    const rest: KeyRange = { start: next, end };
    const found: IndexEntry[] = [];
    let keys = 0;
    next = undefined;
    store.index.forEach(rest, endOf(revision), (key, entry) => {
      if (keys >= keysMax) next = key;
      else if (entry && entry.version > 0) found.push(entry);
      keys += 1 + key.length / BYTES_PER_KEY;
      return next !== undefined;
    });
    for (const entry of found) {
      const { readBytes } = store.log;
      store.operations.visitedKeys++;
      if (visit(entry) === true) {
        next = undefined;
        break;
      }
      if (store.log.readBytes > readBytes) yield (store.log.readBytes - readBytes) / BYTES_PER_KEY;
    }
    yield keys;
  }
}

/** Visits the keys that a lease has at the first step, in order. `visit` may delete its key. */
export function* scanLease(
  store: MvccStore,
  id: bigint,
  visit: (key: string) => void,
): Steps<void> {
  const { leases, log, limits, operations, revision } = store;
  yield* scanKeys(
    { index: leases.index, log, limits, operations },
    { ...rangeOfLease(id), revision },
    ({ key }) => {
      visit(key.slice(LEASE_PREFIX_BYTES));
    },
  );
}
