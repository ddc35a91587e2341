/** Refuses deletions that would exhaust the heap or the disk, before they enter the log. */
import { compareText } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { type DiskBudget, tombstoneBytesOf } from "../backend/disk-budget.ts";
import type { DeleteRangeRequest, PutRequest, TxnRequest } from "../gen/rpc.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { keyRange } from "../mvcc/key-range.ts";
import type { KeyTotals } from "../mvcc/keys/index-entry.ts";
import type { KeyIndex } from "../mvcc/keys/key-index.ts";
import { fitsDeletion, type HeapUse } from "../upkeep/heap-use.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";

interface CheckedState {
  readonly store: MvccStore;
  readonly heap: HeapUse;
  readonly medium: { readonly space?: DiskBudget | undefined; flush(): Promise<void> };
}

/** Whether no lease can have too many keys. Reads nothing from the disk. */
export function allLeasesFit({ store, heap }: CheckedState): boolean {
  return fitsDeletion(store.leases.totals, heap);
}

/** Calls `write` if the heap and the disk have room for the deletions, and for the expiry of the leases in `puts`. */
export function* writeIfDeletionsFit<T>(
  {
    deletions = [],
    puts,
  }: {
    readonly deletions?: readonly DeleteRangeRequest[];
    readonly puts?: PutRequest | TxnRequest;
  },
  state: CheckedState,
  write: () => PromiseLike<T>,
): Steps<PromiseLike<T>, Wait> {
  const { store, heap, medium } = state;
  const { reads } = store;
  if (puts && !allLeasesFit(state)) yield* checkLeasesFit(puts, state);
  if (deletions.length === 0) return write();
  const lookUp = (): void => {
    for (const one of deletions) reads.attempt(() => totalsOf([one], store.index));
  };
  yield* reads.read(() => checkDeletionsFit(deletions, { index: store.index, heap }), lookUp);
  const { space } = medium;
  const all = store.index.totalsOf({ start: "", end: undefined });
  if (!space || space.isAmple(tombstoneBytesOf(all))) return write();
  const totals = yield* reads.read(() => totalsOf(deletions, store.index), lookUp);
  return deleteIfDiskHasRoom(tombstoneBytesOf(totals), { space, medium }, write);
}

/** Returns the deletions of ranges in all branches of a transaction. */
export function rangeDeletionsIn({ success, failure }: TxnRequest): DeleteRangeRequest[] {
  const found: DeleteRangeRequest[] = [];
  for (const ops of [success, failure]) {
    for (const { request } of ops) {
      if (request?.kind === "requestTxn") found.push(...rangeDeletionsIn(request.value));
      if (request?.kind === "requestDeleteRange" && request.value.rangeEnd.length > 0) {
        found.push(request.value);
      }
    }
  }
  return found;
}

/**
 * Throws if the deletions would exhaust the heap. An entry in the log cannot be refused any more, so
 * it would stop every member, and again at each start.
 */
export function checkDeletionsFit(
  deletions: readonly DeleteRangeRequest[],
  { index, heap }: { readonly index: KeyIndex; readonly heap: HeapUse },
): void {
  // The totals of the whole store are known without a read.
  if (fitsDeletion(index.totalsOf({ start: "", end: undefined }), heap)) return;
  if (fitsDeletion(totalsOf(deletions, index), heap)) return;
  throw new RpcError(
    StatusCode.invalidArgument,
    // The caller's rights are not checked yet, so the text does not tell the number of keys.
    "range_end: the request would delete too many keys, expected no more than fit into a member's heap; delete them in several ranges",
  );
}

/** Throws if a put names a lease with more keys than one deletion may have. Its expiry cannot be refused. */
function* checkLeasesFit(
  write: PutRequest | TxnRequest,
  { store, heap }: CheckedState,
): Steps<void, Wait> {
  for (const id of new Set(leasesIn(write))) {
    if (fitsDeletion(yield* store.reads.read(() => store.leases.totalsOf(id)), heap)) continue;
    throw new RpcError(
      StatusCode.invalidArgument,
      `lease: ${id.toString(16)} has too many keys, expected no more than one request may delete; use several leases`,
    );
  }
}

function leasesIn(write: PutRequest | TxnRequest): bigint[] {
  if ("lease" in write) return write.lease === 0n ? [] : [write.lease];
  return [...write.success, ...write.failure].flatMap(({ request }) =>
    request?.kind === "requestPut" || request?.kind === "requestTxn" ? leasesIn(request.value) : [],
  );
}

/**
 * Calls `write` if the disk has room for the tombstones. Puts leave that room, so a deletion is
 * refused only if something else has filled the disk.
 */
function deleteIfDiskHasRoom<T>(
  bytes: number,
  { space, medium }: { readonly space: DiskBudget; readonly medium: CheckedState["medium"] },
  write: () => PromiseLike<T>,
): PromiseLike<T> {
  return space.measure().then(async () => {
    if (bytes > space.cureBytesMax) {
      // Data that is being written counts twice: as pending, and as used space on the disk.
      await medium.flush();
      await space.measure();
    }
    if (bytes <= space.cureBytesMax) return space.keepFor(bytes, write);
    throw new RpcError(
      StatusCode.invalidArgument,
      "range_end: the request would delete too many keys, expected no more than the member's disk can record; delete them in several ranges, and compact after each",
    );
  });
}

/** Counts each key once, even if the ranges overlap. */
function totalsOf(deletions: readonly DeleteRangeRequest[], index: KeyIndex): KeyTotals {
  const sum = { keys: 0, keyBytes: 0 };
  const ranges = deletions
    .map(({ key, rangeEnd }) => keyRange(toBinaryString(key), toBinaryString(rangeEnd)))
    .toSorted((a, b) => compareText(a.start, b.start));
  /** All keys before this one have been counted. Undefined after the last key. */
  let counted: string | undefined = "";
  for (const { start, end } of ranges) {
    if (counted === undefined) break;
    const totals = index.totalsOf({ start: start > counted ? start : counted, end });
    if (end === undefined || end > counted) counted = end;
    sum.keys += totals.keys;
    sum.keyBytes += totals.keyBytes;
  }
  return sum;
}
