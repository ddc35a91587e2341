/**
 * The sequential model of the store: the answer and the events that a request must produce on the
 * state at a revision (etcd's API reference, "KV"; etcd API guarantees). Written from the
 * documentation, and shares no code with the store.
 *
 * E1 a request that changes anything makes exactly one revision, the next one.
 * E2 comparisons see the state before the transaction, also those of nested transactions. Each step
 * sees the effect of the earlier ones.
 * E3 deleting nothing changes nothing.
 */
import { unreachable } from "@sagong/base";
import type {
  CompactOp,
  DeleteAnswer,
  DeleteOp,
  KvPair,
  KvRequest,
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
} from "../../history/history.ts";
import type { KeyRange } from "./key-range.ts";
import type { StoreEvent, VersionedStore } from "./versioned-store.ts";

export interface Evaluation {
  readonly answer: KvResponse;
  /** The events of the request; empty if it changes nothing. */
  readonly events: readonly StoreEvent[];
  /**
   * False if the result depends on events that nobody saw. In that case, checks must not use the
   * answer or the events.
   */
  readonly isCertain: boolean;
}

/** Evaluates `request` on the state at `revision`. Does not decide whether the store may refuse it. */
export function evaluate(
  store: VersionedStore,
  revision: number,
  request: Exclude<KvRequest, CompactOp>,
): Evaluation {
  const draft = new DraftState(store, revision);
  const answer = runStep(draft, request);
  const { events, isCertain } = draft;
  return { answer: { ...answer, revision: draft.revision }, events, isCertain };
}

/** The state at a revision, and the changes of a request so far. */
class DraftState {
  readonly events: StoreEvent[] = [];
  isCertain = true;
  readonly #store: VersionedStore;
  readonly #base: number;
  readonly #changed = new Map<string, KvPair | undefined>();

  constructor(store: VersionedStore, base: number) {
    this.#store = store;
    this.#base = base;
  }

  /**
   * The revision for response headers. Increases by one when the request makes its first change.
   */
  get revision(): number {
    return this.events.length > 0 ? this.#base + 1 : this.#base;
  }

  get nextRevision(): number {
    return this.#base + 1;
  }

  get(key: string): KvPair | undefined {
    return this.#changed.has(key) ? this.#changed.get(key) : this.getAt(key, this.#base);
  }

  /** The pair at an old revision, or before the request. */
  getAt(key: string, revision: number): KvPair | undefined {
    if (!this.#store.isCertain(key, revision)) this.isCertain = false;
    return this.#store.get(key, revision);
  }

  /**
   * Returns the pairs in a range, at `revision` or by default in the current state. The store knows
   * all keys that anyone may write, including keys that this request creates.
   */
  range(keys: KeyRange, revision?: number): readonly KvPair[] {
    const found: KvPair[] = [];
    for (const key of this.#store.keysIn(keys)) {
      const pair = revision === undefined ? this.get(key) : this.getAt(key, revision);
      if (pair) found.push(pair);
    }
    return found;
  }

  /** The pairs in a range before the request. */
  rangeBefore(keys: KeyRange): readonly KvPair[] {
    return this.range(keys, this.#base);
  }

  change(key: string, pair: KvPair | undefined): void {
    this.#changed.set(key, pair);
    const modRevision = this.nextRevision;
    this.events.push(pair ? { kind: "put", kv: pair } : { kind: "delete", key, modRevision });
  }
}

function runTxn(draft: DraftState, { compares, success, failure }: TxnOp): TxnAnswer {
  const succeeded = compares.every((compare) => {
    const pairs = draft.rangeBefore(compare);
    // A range without keys is compared like a missing key.
    return pairs.length === 0
      ? isCompareTrue(undefined, compare)
      : pairs.every((one) => isCompareTrue(one, compare));
  });
  const answers = (succeeded ? success : failure).map((step) => runStep(draft, step));
  // `evaluate` sets the revision of the outermost transaction.
  return { kind: "txn", revision: 0, succeeded, answers };
}

function runStep(draft: DraftState, step: TxnStep): StepAnswer {
  switch (step.kind) {
    case "range":
      return runRange(draft, step);
    case "put":
      return runPut(draft, step);
    case "delete":
      return runDelete(draft, step);
    case "txn":
      return runTxn(draft, step);
    default:
      return unreachable(step, "step");
  }
}

/** `count` is the number of all matching pairs. `more` is true if the limit shortened the list. */
function runRange(draft: DraftState, op: RangeOp): RangeAnswer {
  const { revision } = draft;
  const past = op.revision !== undefined && op.revision > 0 ? op.revision : undefined;
  const all = draft.range(op, past);
  const count = all.length;
  if (op.countOnly) return { kind: "range", revision, kvs: [], count, more: false };
  const limit = op.limit !== undefined && op.limit > 0 ? op.limit : count;
  const cut = all.slice(0, limit);
  const kvs = op.keysOnly ? cut.map((pair) => ({ ...pair, value: "" })) : cut;
  return { kind: "range", revision, kvs, count, more: count > kvs.length };
}

/** A put without a lease detaches the key from its old lease. A deleted key starts at version 1 again. */
function runPut(draft: DraftState, op: PutOp): PutAnswer {
  const { key, value, prevKv } = op;
  const previous = draft.get(key);
  const lease = op.ignoreLease ? previous?.lease : op.lease;
  const revision = draft.nextRevision;
  draft.change(key, {
    key,
    value,
    createRevision: previous?.createRevision ?? revision,
    modRevision: revision,
    version: (previous?.version ?? 0) + 1,
    ...(lease !== undefined && lease !== "0" && { lease }),
  });
  return { kind: "put", revision, ...(prevKv && previous && { prevKv: previous }) };
}

function runDelete(draft: DraftState, op: DeleteOp): DeleteAnswer {
  const found = draft.range(op);
  for (const { key } of found) draft.change(key, undefined);
  const { revision } = draft;
  return { kind: "delete", revision, deleted: found.length, prevKvs: op.prevKv ? found : [] };
}

/**
 * A missing key counts as 0, except that value comparisons on a missing key are always false, even
 * with `!=`.
 */
function isCompareTrue(pair: KvPair | undefined, { target, result, operand }: TxnCompare): boolean {
  switch (target) {
    case "value":
      return pair !== undefined && compareValues(pair.value, result, String(operand));
    case "mod":
      return compareValues(pair?.modRevision ?? 0, result, Number(operand));
    case "create":
      return compareValues(pair?.createRevision ?? 0, result, Number(operand));
    case "version":
      return compareValues(pair?.version ?? 0, result, Number(operand));
    default:
      return unreachable(target, "target");
  }
}

function compareValues<T extends string | number>(
  a: T,
  result: TxnCompare["result"],
  b: T,
): boolean {
  switch (result) {
    case "=":
      return a === b;
    case "!=":
      return a !== b;
    case "<":
      return a < b;
    case ">":
      return a > b;
    default:
      return unreachable(result, "result");
  }
}
