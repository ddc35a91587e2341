/**
 * Converts a history within `ETCD_MODEL` to the JSON of etcd's client reports. etcd distinguishes an
 * empty list from a missing one when it compares requests and answers.
 */
import { encodeUtf8 } from "@sagong/base";
import type {
  KvPair,
  KvRequest,
  Operation,
  Outcome,
  RangeOp,
  StepAnswer,
  TxnStep,
  WatchEvent,
  WatchRecord,
} from "../history/history.ts";
import { ALL_KEYS, ETCD_MODEL } from "./etcd-model.ts";

/** The validator needs free nanoseconds between two moments, to order writes without an answer. */
const NS_PER_MOMENT = 1_000_000;
const NEVER_NS = Number.MAX_SAFE_INTEGER;
const HASHED_BYTES_MIN = 20;
const COMPACTED = "mvcc: required revision has been compacted";

/** Returns the lines of `operations.json`. Throws for a request that the model cannot express. */
export function toEtcdOperations(operations: readonly Operation[]): object[] {
  // Operations with the same client id must not overlap.
  const lastReturns: number[] = [];
  return operations.filter(isExported).map((operation) => {
    const { request, outcome, calledAt, returnedAt } = pinSerializableRead(operation, operations);
    if (!ETCD_MODEL.allowsRequest(request, Infinity)) {
      throw new Error(`Cannot export ${JSON.stringify(request)}: etcd's model lacks this request`);
    }
    const Call = calledAt * NS_PER_MOMENT;
    const Return = returnedAt === undefined ? NEVER_NS : returnedAt * NS_PER_MOMENT;
    const free = lastReturns.findIndex((last) => last < Call);
    const ClientId = free < 0 ? lastReturns.length : free;
    lastReturns[ClientId] = Return;
    return { ClientId, Input: toRequest(request), Call, Output: toResponse(outcome), Return };
  });
}

/** Returns a line of `watch.json`. */
export function toEtcdWatch(watch: WatchRecord): object {
  return {
    Request: {
      Key: watch.rangeEnd === ALL_KEYS ? "" : watch.key,
      Revision: watch.startRevision,
      WithPrefix: watch.rangeEnd !== undefined,
      WithProgressNotify: watch.progressNotify,
      WithPrevKV: watch.prevKv,
    },
    Responses: watch.responses
      .filter(({ created, canceled }) => !created || canceled)
      .map(({ events, canceled, headerRevision, at }) => ({
        Events: events.map(toEvent),
        IsProgressNotify: events.length === 0 && !canceled,
        Revision: headerRevision,
        Time: at * NS_PER_MOMENT,
        Error: canceled?.compactRevision ? COMPACTED : canceled?.reason,
      })),
  };
}

/**
 * Refused requests are omitted, so that the validator rejects any effect of them. As errors, they
 * would be allowed to have one. The model has an answer only for a repeated compaction.
 */
function isExported({ request, outcome }: Operation): boolean {
  if (outcome.kind !== "refused") return true;
  return request.kind === "compact" && outcome.error.endsWith(COMPACTED);
}

/**
 * Turns a serializable read into a read at the revision of its answer, which is the model's only
 * kind of stale read. The call moves back to a moment when the store had not passed that revision.
 */
function pinSerializableRead(read: Operation, operations: readonly Operation[]): Operation {
  if (!isSerializable(read.request) || read.outcome.kind !== "answered") return read;
  const { revision } = read.outcome.response;
  const earlier = operations.findLast(
    ({ request, outcome, calledAt }) =>
      calledAt < read.calledAt &&
      !isSerializable(request) &&
      outcome.kind === "answered" &&
      outcome.response.revision <= revision,
  );
  const request = { ...read.request, revision: read.request.revision || revision };
  return { ...read, request, calledAt: earlier?.calledAt ?? 1 };
}

function isSerializable(request: KvRequest): request is RangeOp & { serializable: true } {
  return request.kind === "range" && request.serializable === true;
}

function toRequest(request: KvRequest): object {
  switch (request.kind) {
    case "range":
      return { Type: "range", Range: { ...toRange(request), Revision: request.revision } };
    case "compact":
      return { Type: "compact", Compact: { Revision: request.revision } };
    case "put":
    case "delete":
      return { Type: "txn", Txn: { OperationsOnSuccess: [toStep(request)] } };
    case "txn":
      return {
        Type: "txn",
        Txn: {
          Conditions: request.compares.map(({ key, target, operand }) => ({
            Key: key,
            [target === "mod" ? "ExpectedRevision" : "ExpectedVersion"]: operand,
          })),
          OperationsOnSuccess: request.success.map(toStep),
          OperationsOnFailure: request.failure.map(toStep),
        },
      };
  }
}

function toStep(step: TxnStep): object {
  switch (step.kind) {
    case "range":
      return { Type: "range-operation", Range: toRange(step) };
    case "put":
      return { Type: "put-operation", Put: { Key: step.key, Value: toValue(step.value) } };
    case "delete":
      return { Type: "delete-operation", Delete: { Key: step.key } };
    case "txn":
      throw new Error("Cannot export a nested transaction: etcd's model has none");
  }
}

function toRange({ key, rangeEnd, limit }: RangeOp): object {
  return { Start: key, End: rangeEnd, Limit: limit };
}

function toResponse(outcome: Outcome): object {
  if (outcome.kind === "unknown") return { Error: `unknown: ${outcome.error}` };
  if (outcome.kind === "refused") return { ClientError: COMPACTED };
  const { response } = outcome;
  const Revision = response.revision;
  switch (response.kind) {
    case "range":
      return { Range: toResult(response), Revision };
    case "compact":
      // The model expects this placeholder instead of the header's revision.
      return { Compact: {}, Revision: -1 };
    case "put":
    case "delete":
      return { Txn: { Results: [toResult(response)] }, Revision };
    case "txn":
      return {
        Txn: { Failure: !response.succeeded, Results: response.answers.map(toResult) },
        Revision,
      };
  }
}

function toResult(answer: StepAnswer): object {
  if (answer.kind === "delete") return { Deleted: answer.deleted };
  if (answer.kind !== "range") return {};
  return { KVs: answer.kvs.map((kv) => ({ Key: kv.key, ...toVersion(kv) })), Count: answer.count };
}

function toEvent(event: WatchEvent): object {
  const PrevValue = event.prevKv && toVersion(event.prevKv);
  if (event.kind === "delete") {
    return { Type: "delete-operation", Key: event.key, Revision: event.modRevision, PrevValue };
  }
  const { key, value, modRevision, createRevision } = event.kv;
  return {
    Type: "put-operation",
    Key: key,
    Value: toValue(value),
    Revision: modRevision,
    IsCreate: createRevision === modRevision,
    PrevValue,
  };
}

function toVersion({ value, modRevision, version }: KvPair): object {
  return { Value: toValue(value), ModRevision: modRevision, Version: version };
}

/** Long values are replaced with their 32-bit FNV-1a hash, as etcd does when it reads the log. */
function toValue(value: string): object {
  const bytes = encodeUtf8(value);
  if (bytes.length < HASHED_BYTES_MIN) return { Value: value };
  return {
    Hash: bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x1000193), 0x811c9dc5) >>> 0,
  };
}
