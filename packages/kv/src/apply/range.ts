/**
 * Reads a range as decoded pairs, with every field of etcd's Range and its quirks (see the API's
 * docs). Used in transactions that read only a few keys. All other ranges are read by
 * range-cursor.ts, with the same rules.
 */
import { compareBytes } from "@sagong/base";
import type { KeyValue } from "../gen/kv.ts";
import { type RangeRequest, RangeResponse, SortOrder, SortTarget } from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { type KeyRange, keyRange, subtractRange } from "../mvcc/key-range.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";

export interface RangeOptions {
  /**
   * The revision to read if the request's revision is missing or 0. Inside a transaction, this
   * revision includes the transaction's earlier writes.
   */
  readonly latest?: number;
  /** Keys to treat as if they did not exist. */
  readonly hidden?: KeyRange | undefined;
}

/** Returns the response without its header. Throws `StoreError`. */
export function range(
  store: MvccStore,
  request: RangeRequest,
  { latest = store.revision, hidden }: RangeOptions = {},
): RangeResponse {
  store.operations.ranges++;
  const revision = request.revision > 0 ? store.readRevision(request.revision) : latest;
  const keys = keyRange(toBinaryString(request.key), toBinaryString(request.rangeEnd));
  const fetch = fetchCount(request);
  const found: KeyValue[] = [];
  let count = 0;
  for (const part of hidden ? subtractRange(keys, hidden) : [keys]) {
    // The index knows the number of keys in the current state. For an older revision, each key must
    // be visited.
    const known = store.isCurrentRevision(revision) ? store.index.countLive(part) : undefined;
    count += known ?? 0;
    if (known !== undefined && found.length >= fetch) continue;
    store.forEachAt(part, revision, (entry) => {
      if (known === undefined) count++;
      if (found.length < fetch) found.push(store.pairOf(entry));
      return known !== undefined && found.length >= fetch;
    });
  }
  return sortAndLimit(request, { found, count });
}

/** Builds the response to `request` from the first `fetchCount` pairs and the total key count. */
export function sortAndLimit(
  request: RangeRequest,
  { found, count }: { readonly found: KeyValue[]; readonly count: number },
): RangeResponse {
  if (request.countOnly) return RangeResponse.create({ count });
  const filtered = isFiltered(request);
  const passing = filtered ? found.filter((kv) => matchesFilters(request, kv)) : found;
  const result = needsSort(request) ? sort(passing, request) : passing;
  const matching = filtered ? result.length : count;
  const kvs = result.slice(0, Math.min(limitOf(request), result.length));
  return RangeResponse.create({
    kvs: request.keysOnly ? kvs.map(withoutValue) : kvs,
    more: matching > kvs.length,
    count,
  });
}

/**
 * The number of pairs to fetch. Filters and sorting come before the limit, so they need all pairs.
 * We keep an etcd quirk: with a sort target but no sort order, only the first limit + 1 pairs are
 * sorted.
 */
export function fetchCount(request: RangeRequest): number {
  const limit = limitOf(request);
  if (request.countOnly) return 0;
  if (isFiltered(request) || request.sortOrder !== SortOrder.NONE) return Number.POSITIVE_INFINITY;
  return needsSort(request) ? limit + 1 : limit;
}

export function limitOf({ limit }: RangeRequest): number {
  return limit > 0 ? limit : Number.POSITIVE_INFINITY;
}

const NO_VALUE = new Uint8Array(0);

function withoutValue(kv: KeyValue): KeyValue {
  return { ...kv, value: NO_VALUE };
}

export function isFiltered(request: RangeRequest): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

export function matchesFilters(
  request: RangeRequest,
  kv: Pick<KeyValue, "modRevision" | "createRevision">,
): boolean {
  const within = (value: number, min: number, max: number): boolean =>
    (min === 0 || value >= min) && (max === 0 || value <= max);
  return (
    within(kv.modRevision, request.minModRevision, request.maxModRevision) &&
    within(kv.createRevision, request.minCreateRevision, request.maxCreateRevision)
  );
}

/** Keys are already in ascending order. */
export function needsSort({ sortOrder, sortTarget }: RangeRequest): boolean {
  if (sortTarget === SortTarget.KEY) return sortOrder === SortOrder.DESCEND;
  return true;
}

function sort(kvs: KeyValue[], { sortOrder, sortTarget }: RangeRequest): KeyValue[] {
  const compare = comparatorOf(sortTarget);
  // The order NONE with a target other than the key sorts ascending (a quirk of etcd that we keep).
  const sign = sortOrder === SortOrder.DESCEND ? -1 : 1;
  return kvs.sort((a, b) => sign * compare(a, b));
}

function comparatorOf(target: number): (a: KeyValue, b: KeyValue) => number {
  switch (target) {
    case SortTarget.VERSION:
      return (a, b) => a.version - b.version;
    case SortTarget.CREATE:
      return (a, b) => a.createRevision - b.createRevision;
    case SortTarget.MOD:
      return (a, b) => a.modRevision - b.modRevision;
    case SortTarget.VALUE:
      return (a, b) => compareBytes(a.value, b.value);
    default:
      return (a, b) => compareBytes(a.key, b.key);
  }
}
