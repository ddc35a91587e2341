import { compareText } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { DeleteRangeRequest, TxnRequest } from "../gen/rpc.js";
import { toBinaryString } from "../mvcc/binary-string.js";
import { keyRange } from "../mvcc/key-range.js";
import type { KeyIndex } from "../mvcc/keys/key-index.js";
import { fitsDeletion, type HeapUse } from "../upkeep/heap-use.js";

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
  if (fitsDeletion(sum, heap)) return;
  throw new RpcError(
    StatusCode.invalidArgument,
    // The caller's rights are not checked yet, so the text does not tell the number of keys.
    "range_end: the request would delete too many keys, expected no more than fit into a member's heap; delete them in several ranges",
  );
}
