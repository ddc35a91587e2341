/**
 * Converts between the types of histories and etcd's messages, in both directions. Load generators
 * use only the types of histories.
 */
import { decodeUtf8, encodeUtf8, unreachable } from "@sagong/base";
import {
  Compare,
  CompareResult,
  CompareTarget,
  type CompactionResponse,
  type DeleteRangeResponse,
  DeleteRangeRequest,
  type KeyValue,
  PutRequest,
  type PutResponse,
  RangeRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseHeader,
  type ResponseOp,
  TxnRequest,
  type TxnResponse,
} from "@sagong/kv/client";
import { CompactionRequest } from "@sagong/kv/testing";
import type {
  CompactOp,
  DeleteAnswer,
  DeleteOp,
  KvPair,
  KvResponse,
  PutAnswer,
  PutOp,
  RangeAnswer,
  RangeOp,
  StepAnswer,
  TxnAnswer,
  TxnCompare,
  TxnOp,
  TxnStep,
} from "./history.ts";

// ── Requests ───────────────────────────────────────────────────────────────────────────────────

export function toRange(op: RangeOp): RangeRequest {
  return RangeRequest.create({
    key: encodeUtf8(op.key),
    rangeEnd: encodeUtf8(op.rangeEnd ?? ""),
    revision: op.revision ?? 0,
    limit: op.limit ?? 0,
    serializable: op.serializable ?? false,
    keysOnly: op.keysOnly ?? false,
    countOnly: op.countOnly ?? false,
  });
}

export function toPut({ key, value, lease, ignoreLease, prevKv }: PutOp): PutRequest {
  return PutRequest.create({
    key: encodeUtf8(key),
    value: encodeUtf8(value),
    lease: BigInt(lease ?? "0"),
    ignoreLease: ignoreLease ?? false,
    prevKv: prevKv ?? false,
  });
}

export function toDelete({ key, rangeEnd, prevKv }: DeleteOp): DeleteRangeRequest {
  return DeleteRangeRequest.create({
    key: encodeUtf8(key),
    rangeEnd: encodeUtf8(rangeEnd ?? ""),
    prevKv: prevKv ?? false,
  });
}

export function toTxn({ compares, success, failure }: TxnOp): TxnRequest {
  return TxnRequest.create({
    compare: compares.map(toCompare),
    success: success.map(toRequestOp),
    failure: failure.map(toRequestOp),
  });
}

export function toCompaction({ revision }: CompactOp): CompactionRequest {
  return CompactionRequest.create({ revision });
}

const RESULTS = {
  "=": CompareResult.EQUAL,
  "!=": CompareResult.NOT_EQUAL,
  "<": CompareResult.LESS,
  ">": CompareResult.GREATER,
} as const;

function toCompare({ key, rangeEnd = "", target, result, operand }: TxnCompare): Compare {
  const common = { key: encodeUtf8(key), rangeEnd: encodeUtf8(rangeEnd), result: RESULTS[result] };
  if (target === "value") {
    const value = encodeUtf8(String(operand));
    const targetUnion = { kind: "value", value } as const;
    return Compare.create({ ...common, target: CompareTarget.VALUE, targetUnion });
  }
  const value = Number(operand);
  switch (target) {
    case "mod":
      return Compare.create({
        ...common,
        target: CompareTarget.MOD,
        targetUnion: { kind: "modRevision", value },
      });
    case "create":
      return Compare.create({
        ...common,
        target: CompareTarget.CREATE,
        targetUnion: { kind: "createRevision", value },
      });
    case "version":
      return Compare.create({
        ...common,
        target: CompareTarget.VERSION,
        targetUnion: { kind: "version", value },
      });
    default:
      return unreachable(target, "target of a comparison");
  }
}

function toRequestOp(step: TxnStep): RequestOp {
  switch (step.kind) {
    case "range":
      return { request: { kind: "requestRange", value: toRange(step) } };
    case "put":
      return { request: { kind: "requestPut", value: toPut(step) } };
    case "delete":
      return { request: { kind: "requestDeleteRange", value: toDelete(step) } };
    case "txn":
      return { request: { kind: "requestTxn", value: toTxn(step) } };
    default:
      return unreachable(step, "step of a transaction");
  }
}

export function fromRange(request: RangeRequest): RangeOp {
  const { revision, limit, serializable, keysOnly, countOnly } = request;
  return { kind: "range", ...keysOf(request), revision, limit, serializable, keysOnly, countOnly };
}

export function fromPut({ key, value, lease, ignoreLease, prevKv }: PutRequest): PutOp {
  const put = { key: decodeUtf8(key), value: decodeUtf8(value), ignoreLease, prevKv };
  return { kind: "put", ...put, ...(lease !== 0n && { lease: lease.toString() }) };
}

export function fromDelete(request: DeleteRangeRequest): DeleteOp {
  return { kind: "delete", ...keysOf(request), prevKv: request.prevKv };
}

export function fromTxn({ compare, success, failure }: TxnRequest): TxnOp {
  const compares = compare.map(fromCompare);
  return { kind: "txn", compares, success: success.map(fromStep), failure: failure.map(fromStep) };
}

const TARGETS = { modRevision: "mod", createRevision: "create", version: "version" } as const;

function fromCompare(compare: Compare): TxnCompare {
  const { targetUnion: operand } = compare;
  const result = (["=", "!=", "<", ">"] as const).find((sign) => RESULTS[sign] === compare.result);
  if (!result || !operand || operand.kind === "lease")
    throw new TypeError(`Cannot record the comparison of ${decodeUtf8(compare.key)}`);
  const common = { ...keysOf(compare), result };
  return operand.kind === "value"
    ? { ...common, target: "value", operand: decodeUtf8(operand.value) }
    : { ...common, target: TARGETS[operand.kind], operand: operand.value };
}

function fromStep({ request }: RequestOp): TxnStep {
  switch (request?.kind) {
    case "requestRange":
      return fromRange(request.value);
    case "requestPut":
      return fromPut(request.value);
    case "requestDeleteRange":
      return fromDelete(request.value);
    case "requestTxn":
      return fromTxn(request.value);
    case undefined:
      throw new TypeError("Cannot record an empty step of a transaction");
  }
}

function keysOf({
  key,
  rangeEnd,
}: Pick<Compare, "key" | "rangeEnd">): Pick<DeleteOp, "key" | "rangeEnd"> {
  return { key: decodeUtf8(key), ...(rangeEnd.length > 0 && { rangeEnd: decodeUtf8(rangeEnd) }) };
}

// ── Answers ────────────────────────────────────────────────────────────────────────────────────

export function rangeAnswer({ header, kvs, count, more }: RangeResponse): RangeAnswer {
  return {
    kind: "range",
    revision: revisionOf(header),
    kvs: kvs.map((kv) => pairOf(kv)),
    count,
    more,
  };
}

export function putAnswer({ header, prevKv }: PutResponse): PutAnswer {
  return { kind: "put", revision: revisionOf(header), ...(prevKv && { prevKv: pairOf(prevKv) }) };
}

export function deleteAnswer({ header, deleted, prevKvs }: DeleteRangeResponse): DeleteAnswer {
  return {
    kind: "delete",
    revision: revisionOf(header),
    deleted,
    prevKvs: prevKvs.map((kv) => pairOf(kv)),
  };
}

export function txnAnswer({ header, succeeded, responses }: TxnResponse): TxnAnswer {
  const answers = responses.map(stepAnswer);
  return { kind: "txn", revision: revisionOf(header), succeeded, answers };
}

export function compactAnswer({ header }: CompactionResponse): KvResponse {
  return { kind: "compact", revision: revisionOf(header) };
}

/** `value` is the decoded value, if it is already known. */
export function pairOf(kv: KeyValue, value: string = decodeUtf8(kv.value)): KvPair {
  const { createRevision, modRevision, version, lease } = kv;
  const key = decodeUtf8(kv.key);
  if (lease === 0n) return { key, value, createRevision, modRevision, version };
  return { key, value, createRevision, modRevision, version, lease: lease.toString() };
}

function stepAnswer({ response }: ResponseOp): StepAnswer {
  switch (response?.kind) {
    case "responseRange":
      return rangeAnswer(response.value);
    case "responsePut":
      return putAnswer(response.value);
    case "responseDeleteRange":
      return deleteAnswer(response.value);
    case "responseTxn":
      return txnAnswer(response.value);
    case undefined:
      throw new Error("Cannot record an empty answer to a step of a transaction");
  }
}

/** A missing header counts as revision 0, which no store ever has. */
export function revisionOf(header: ResponseHeader | undefined): number {
  return header?.revision ?? 0;
}
