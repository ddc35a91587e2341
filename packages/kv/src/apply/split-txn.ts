/**
 * Rewrites a transaction to avoid hidden keys, because the log has no concept of hidden keys. An
 * operation that covers hidden keys becomes a nested transaction, with one part before those keys
 * and one part after. The partial answers are then joined into one. Operations keep their
 * positions.
 */
import {
  DeleteRangeRequest,
  type DeleteRangeResponse,
  RangeRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseOp,
  SortTarget,
  TxnRequest,
  type TxnResponse,
} from "../gen/rpc.ts";
import { fromBinaryString, toBinaryString } from "../mvcc/binary-string.ts";
import { type KeyRange, keyRange, overlaps, subtractRange } from "../mvcc/key-range.ts";
import type { RequestedKeys } from "./guarded-keys.ts";
import { fetchCount, sortAndLimit } from "./range.ts";

/** Returns the transaction to commit instead of `request`. Pass its response to `joinTxn`. */
export function splitTxn(request: TxnRequest, hidden: KeyRange): TxnRequest {
  const split = (op: RequestOp): RequestOp => splitOp(op, hidden);
  return {
    ...request,
    success: request.success.map(split),
    failure: request.failure.map(split),
  };
}

/** Converts the response of a split transaction into the response to the original `request`. */
export function joinTxn(request: TxnRequest, response: TxnResponse): TxnResponse {
  const ops = response.succeeded ? request.success : request.failure;
  return { ...response, responses: response.responses.map((answer, i) => joinOp(ops[i], answer)) };
}

function splitOp(op: RequestOp, hidden: KeyRange): RequestOp {
  const { request } = op;
  switch (request?.kind) {
    case "requestTxn":
      return { request: { kind: "requestTxn", value: splitTxn(request.value, hidden) } };
    case "requestDeleteRange":
      return splitKeys(op, { asked: request.value, hidden }, (keys) => ({
        kind: "requestDeleteRange",
        value: DeleteRangeRequest.create({ ...request.value, ...keys }),
      }));
    case "requestRange": {
      const { revision, countOnly } = request.value;
      const fetch = fetchCount(request.value);
      const keysOnly = request.value.keysOnly && request.value.sortTarget !== SortTarget.VALUE;
      // Sorting, filtering and the limit are applied when the parts are joined. 0 means no limit.
      const limit = Number.isFinite(fetch) ? fetch : 0;
      return splitKeys(op, { asked: request.value, hidden }, (keys) => ({
        kind: "requestRange",
        value: RangeRequest.create({ ...keys, revision, countOnly, keysOnly, limit }),
      }));
    }
    default:
      return op;
  }
}

/** Returns a nested transaction with one operation for each visible part of the keys, or `op` if no key is hidden. */
function splitKeys(
  op: RequestOp,
  { asked, hidden }: { readonly asked: RequestedKeys; readonly hidden: KeyRange },
  make: (keys: RequestedKeys) => NonNullable<RequestOp["request"]>,
): RequestOp {
  const range = keyRange(toBinaryString(asked.key), toBinaryString(asked.rangeEnd));
  if (!overlaps(range, hidden)) return op;
  const parts = subtractRange(range, hidden).map(({ start, end }) => ({
    request: make({
      key: fromBinaryString(start),
      rangeEnd: fromBinaryString(end ?? TO_THE_END),
    }),
  }));
  return { request: { kind: "requestTxn", value: TxnRequest.create({ success: parts }) } };
}

/** etcd's `range_end` value that means "all keys from the start key on". */
const TO_THE_END = "\0";

function joinOp(op: RequestOp | undefined, answer: ResponseOp): ResponseOp {
  const request = op?.request;
  if (answer.response?.kind !== "responseTxn" || !request) return answer;
  const parts = answer.response.value;
  switch (request.kind) {
    case "requestTxn":
      return { response: { kind: "responseTxn", value: joinTxn(request.value, parts) } };
    case "requestRange":
      return { response: { kind: "responseRange", value: joinRange(request.value, parts) } };
    case "requestDeleteRange":
      return { response: { kind: "responseDeleteRange", value: joinDeleteRange(parts) } };
    case "requestPut":
      return answer;
  }
}

function joinRange(request: RangeRequest, { responses }: TxnResponse): RangeResponse {
  const parts = responses.flatMap(({ response }) =>
    response?.kind === "responseRange" ? [response.value] : [],
  );
  const found = parts.flatMap(({ kvs }) => kvs).slice(0, fetchCount(request));
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  return { ...sortAndLimit(request, { found, count }), header: parts.at(-1)?.header };
}

function joinDeleteRange({ responses }: TxnResponse): DeleteRangeResponse {
  const parts = responses.flatMap(({ response }) =>
    response?.kind === "responseDeleteRange" ? [response.value] : [],
  );
  return {
    header: parts.at(-1)?.header,
    deleted: parts.reduce((sum, part) => sum + part.deleted, 0),
    prevKvs: parts.flatMap(({ prevKvs }) => prevKvs),
  };
}
