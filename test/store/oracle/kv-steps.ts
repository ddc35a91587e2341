/**
 * Requests of KV and Lease with arbitrary fields, on the keys of one set.
 *
 * Excluded are:
 *
 * - requests that crash etcd: negative limits, unknown sort targets, and transactions that delete a
 *   key and then put it with ignore_value;
 * - sorting of a crowd by anything but the key, because etcd's order of equal elements is undefined
 *   for more than a dozen;
 * - ranges at a negative revision in transactions, which etcd treats as compacted, contrary to its
 *   API;
 * - comparisons whether a lease id is below or above a generated one, because each server has its own.
 */
import { encodeUtf8, prefixEnd } from "@sagong/base";
import {
  CompareResult,
  CompareTarget,
  Compare,
  type RequestOp,
  SortOrder,
  SortTarget,
} from "@sagong/kv/client";
import {
  DeleteRangeRequest,
  KvService,
  LeaseService,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from "@sagong/kv/testing";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import type { KeySet } from "./key-sets.ts";
import { FIRST_DRAWN_LEASE } from "./names.ts";
import { callStep, type CallStep, PRESENT_REVISION } from "./step.ts";

const VALUES = ["", "1", "2", "a longer value"] as const;
const FUTURE_REVISIONS = 3;
const OPERATIONS_MAX = 3;
const REWRITES_MAX = 6;
/** Below the servers' limit of operations in a transaction. */
const CROWD_PUTS_MAX = 120;
const NESTING_MAX = 2;
/** Long TTLs, so that no lease expires during a program. */
const TTLS = [1_000, 2_000, 9_000_000_000, 9_000_000_001] as const;

const EMPTY = encodeUtf8("");
const OPEN_END = encodeUtf8("\u0000");

const kv = KvService.methods;
const lease = LeaseService.methods;

const aValue = fc.constantFrom(...VALUES).map(encodeUtf8);
/** 0 is the latest revision. The others are recent or in the future (see `PRESENT_REVISION`). */
export const aRevision: Arbitrary<number> = fc.oneof(
  { weight: 8, arbitrary: fc.integer({ min: 0, max: PRESENT_REVISION + FUTURE_REVISIONS }) },
  { weight: 1, arbitrary: fc.constantFrom(-1, 1_000) },
);
/** Lease ids that a program chooses, and the first two that the server may have generated. */
export const aLease: Arbitrary<bigint> = fc.constantFrom(1n, 2n, 3n, 1n, 2n, 101n, 102n);

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/**
 * One key, a prefix, a range that may be empty or reversed, all following keys, or all keys. Rarely
 * no key.
 */
export function arbitraryKeyRange(set: KeySet): Arbitrary<KeyRange> {
  const aKey = arbitraryKey(set);
  return fc.oneof(
    { weight: 10, arbitrary: aKey.map((key) => ({ key, rangeEnd: EMPTY })) },
    { weight: 5, arbitrary: aKey.map((key) => ({ key, rangeEnd: prefixEnd(key) })) },
    { weight: 6, arbitrary: fc.record({ key: aKey, rangeEnd: aKey }) },
    { weight: 5, arbitrary: aKey.map((key) => ({ key, rangeEnd: OPEN_END })) },
    { weight: 3, arbitrary: fc.constant({ key: OPEN_END, rangeEnd: OPEN_END }) },
    {
      weight: 1,
      arbitrary: fc.constantFrom(EMPTY, OPEN_END).map((rangeEnd) => ({ key: EMPTY, rangeEnd })),
    },
  );
}

export function arbitraryKvStep(set: KeySet): Arbitrary<CallStep> {
  const txn = (request: TxnRequest): CallStep => callStep(kv.txn, request);
  const aRange = fc
    .tuple(arbitraryRangeInTxn(set), rarely(fc.constant(true), false, 20))
    .map(([range, isNegative]) => (isNegative ? { ...range, revision: -1 } : range));
  const aCompaction = fc.record({ revision: aRevision, physical: fc.boolean() });
  return fc.oneof(
    { weight: 24, arbitrary: arbitraryPut(set).map((request) => callStep(kv.put, request)) },
    {
      weight: 5,
      arbitrary: arbitraryPreservingPut(set).map((request) => callStep(kv.put, request)),
    },
    { weight: 22, arbitrary: aRange.map((request) => callStep(kv.range, request)) },
    {
      weight: 6,
      arbitrary: arbitraryDeleteRange(set).map((request) => callStep(kv.deleteRange, request)),
    },
    {
      weight: 7,
      arbitrary: arbitraryTxn(set, arbitraryDeleteRange(set).map(deletionOp), NESTING_MAX).map(txn),
    },
    {
      weight: 5,
      arbitrary: arbitraryTxn(set, arbitraryPreservingPut(set).map(putOp), NESTING_MAX).map(txn),
    },
    { weight: 10, arbitrary: arbitraryRewrite(set).map(txn) },
    { weight: 2, arbitrary: aCompaction.map((request) => callStep(kv.compact, request)) },
    ...(set.crowd.length === 0 ? [] : [{ weight: 2, arbitrary: arbitraryBulkPut(set).map(txn) }]),
  );
}

export const aLeaseStep: Arbitrary<CallStep> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .record({ id: fc.constantFrom(1n, 2n, 3n, 1n, 2n, 3n, 0n), ttl: fc.constantFrom(...TTLS) })
      .map((request) => callStep(lease.leaseGrant, request)),
  },
  { weight: 2, arbitrary: aLease.map((id) => callStep(lease.leaseRevoke, { id })) },
  {
    weight: 3,
    arbitrary: fc
      .record({ id: aLease, keys: fc.boolean() })
      .map((request) => callStep(lease.leaseTimeToLive, request)),
  },
  { weight: 1, arbitrary: fc.constant(callStep(lease.leaseLeases, {})) },
);

function arbitraryKey({ keys }: KeySet): Arbitrary<Uint8Array> {
  return fc.constantFrom(...keys);
}

/** Uses `arbitrary` in one of several cases, and `otherwise` in all other cases. */
function rarely<T>(arbitrary: Arbitrary<T>, otherwise: T, times = 6): Arbitrary<T> {
  return fc.oneof({ weight: times, arbitrary: fc.constant(otherwise) }, { weight: 1, arbitrary });
}

function arbitraryRangeInTxn(set: KeySet): Arbitrary<RangeRequest> {
  const targets = set.crowd.length === 0 ? Object.values(SortTarget) : [SortTarget.KEY];
  const someFields = fc.record({
    limit: fc.nat(4),
    revision: rarely(
      aRevision.map((revision) => Math.max(0, revision)),
      0,
      2,
    ),
    sortOrder: fc.constantFrom(...Object.values(SortOrder)),
    sortTarget: fc.constantFrom(...targets),
    serializable: fc.boolean(),
    keysOnly: rarely(fc.constant(true), false),
    countOnly: rarely(fc.constant(true), false),
    minModRevision: rarely(aRevision, 0),
    maxModRevision: rarely(aRevision, 0),
    minCreateRevision: rarely(aRevision, 0),
    maxCreateRevision: rarely(aRevision, 0),
  });
  return fc
    .tuple(arbitraryKeyRange(set), someFields)
    .map(([range, fields]) => RangeRequest.create({ ...range, ...fields }));
}

function arbitraryPut(set: KeySet): Arbitrary<PutRequest> {
  return fc
    .record({
      key: arbitraryKey(set),
      value: aValue,
      lease: rarely(aLease, 0n, 2),
      prevKv: fc.boolean(),
    })
    .map((fields) => PutRequest.create(fields));
}

/**
 * A put that keeps the key's value or lease. Sometimes the put also sets a new value or lease,
 * which the server refuses.
 */
function arbitraryPreservingPut(set: KeySet): Arbitrary<PutRequest> {
  return fc
    .record({
      key: fc.oneof({ weight: 6, arbitrary: arbitraryKey(set) }, fc.constant(EMPTY)),
      value: rarely(aValue, EMPTY),
      lease: rarely(aLease, 0n),
      prevKv: fc.boolean(),
      ignoreValue: fc.boolean(),
      ignoreLease: fc.boolean(),
    })
    .map((fields) => PutRequest.create(fields));
}

function arbitraryDeleteRange(
  set: KeySet,
  aRange: Arbitrary<KeyRange> = arbitraryKeyRange(set),
): Arbitrary<DeleteRangeRequest> {
  return fc
    .tuple(aRange, fc.boolean())
    .map(([range, prevKv]) => DeleteRangeRequest.create({ ...range, prevKv }));
}

function arbitraryCompare(set: KeySet): Arbitrary<Compare> {
  const aTarget = fc.oneof(
    fc.nat(3).map((value) => [CompareTarget.VERSION, { kind: "version", value }] as const),
    aRevision.map((value) => [CompareTarget.CREATE, { kind: "createRevision", value }] as const),
    aRevision.map((value) => [CompareTarget.MOD, { kind: "modRevision", value }] as const),
    aValue.map((value) => [CompareTarget.VALUE, { kind: "value", value }] as const),
    rarely(aLease, 0n, 1).map((value) => [CompareTarget.LEASE, { kind: "lease", value }] as const),
  );
  return fc
    .tuple(arbitraryKeyRange(set), fc.constantFrom(...Object.values(CompareResult)), aTarget)
    .map(([range, drawn, [target, targetUnion]]) => {
      const isGenerated = targetUnion.kind === "lease" && targetUnion.value >= FIRST_DRAWN_LEASE;
      const isOrder = drawn === CompareResult.LESS || drawn === CompareResult.GREATER;
      const result = isGenerated && isOrder ? CompareResult.EQUAL : drawn;
      return Compare.create({ ...range, result, target, targetUnion });
    });
}

/**
 * A transaction with `special` operations in addition to ranges and puts. The special operations
 * are either deletions, or puts that keep a value or lease.
 */
function arbitraryTxn(
  set: KeySet,
  special: Arbitrary<RequestOp>,
  nesting: number,
): Arbitrary<TxnRequest> {
  const operation = fc.oneof(
    { weight: 16, arbitrary: arbitraryRangeInTxn(set).map(rangeOp) },
    { weight: 16, arbitrary: arbitraryPut(set).map(putOp) },
    { weight: 10, arbitrary: special },
    {
      weight: 8,
      arbitrary: nesting === 0 ? special : arbitraryTxn(set, special, nesting - 1).map(txnOp),
    },
    { weight: 1, arbitrary: fc.constant<RequestOp>({ request: undefined }) },
  );
  const some = { maxLength: OPERATIONS_MAX };
  return fc
    .record({
      compare: fc.array(arbitraryCompare(set), some),
      success: fc.array(operation, some),
      failure: fc.array(operation, some),
    })
    .map((fields) => TxnRequest.create(fields));
}

/**
 * A transaction that is likely to change a key several times. Validation accepts this if the
 * deletion has an open end, or if the deletion is nested and follows a nested put. Validation
 * refuses a second put of a key.
 */
function arbitraryRewrite(set: KeySet): Arbitrary<TxnRequest> {
  const nestInTxn = (op: RequestOp): RequestOp => txnOp(TxnRequest.create({ success: [op] }));
  const anOpenRange = arbitraryKey(set).map((key) => ({ key, rangeEnd: OPEN_END }));
  const anOpenDeletion = arbitraryDeleteRange(set, anOpenRange).map(deletionOp);
  const operation = fc.oneof(
    { weight: 4, arbitrary: arbitraryPut(set).map(putOp) },
    { weight: 3, arbitrary: arbitraryPut(set).map(putOp).map(nestInTxn) },
    { weight: 4, arbitrary: anOpenDeletion },
    { weight: 1, arbitrary: anOpenDeletion.map(nestInTxn) },
    { weight: 2, arbitrary: arbitraryDeleteRange(set).map(deletionOp).map(nestInTxn) },
    { weight: 1, arbitrary: arbitraryRangeInTxn(set).map(rangeOp) },
  );
  return fc
    .array(operation, { minLength: 2, maxLength: REWRITES_MAX })
    .map((success) => TxnRequest.create({ success }));
}

/** A transaction that puts many keys of the crowd, in a random order. */
function arbitraryBulkPut({ crowd }: KeySet): Arbitrary<TxnRequest> {
  return fc
    .tuple(fc.shuffledSubarray([...crowd], { maxLength: CROWD_PUTS_MAX }), aValue)
    .map(([keys, value]) => keys.map((key) => putOp(PutRequest.create({ key, value }))))
    .map((success) => TxnRequest.create({ success }));
}

function rangeOp(value: RangeRequest): RequestOp {
  return { request: { kind: "requestRange", value } };
}

export function putOp(value: PutRequest): RequestOp {
  return { request: { kind: "requestPut", value } };
}

export function deletionOp(value: DeleteRangeRequest): RequestOp {
  return { request: { kind: "requestDeleteRange", value } };
}

function txnOp(value: TxnRequest): RequestOp {
  return { request: { kind: "requestTxn", value } };
}
