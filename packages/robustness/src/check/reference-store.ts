/**
 * A correct store for testing the checkers. Slow but simple: it keeps a copy of all pairs for each
 * revision. Shares no code with the checkers' model (model/).
 */
import { assert, type Random, randomBelow, unreachable } from "@sagong/base";
import type {
  KvPair,
  KvRequest,
  KvResponse,
  Outcome,
  StepAnswer,
  TxnCompare,
  TxnStep,
  WatchEvent,
} from "../history/history.ts";

type Pairs = ReadonlyMap<string, KvPair>;

export class ReferenceStore {
  readonly events: Map<number, readonly WatchEvent[]> = new Map();
  compacted = 0;
  /** Ids of leases that still live. */
  readonly leases: string[] = ["71", "72", "73"];
  readonly endedLeases: string[] = [];
  /** The pairs by revision; 0 and 1 are empty. */
  readonly #states: Pairs[] = [new Map(), new Map()];
  /** The revision of the member that answers serializable reads. */
  #laggingRevision = 1;

  get revision(): number {
    return this.#states.length - 1;
  }

  get(key: string, revision: number = this.revision): KvPair | undefined {
    return this.#states[revision]?.get(key);
  }

  run(request: KvRequest, random: Random): Outcome {
    if (request.kind === "compact") return this.#compact(request.revision);
    const isBehind = request.kind === "range" && request.serializable === true;
    const behind = isBehind ? randomBelow(random, 5) : 0;
    const now = Math.max(this.#laggingRevision, this.revision - behind);
    if (isBehind) this.#laggingRevision = now;
    const compacted = isBehind ? Math.min(now, this.compacted) : this.compacted;
    const change = new PendingChange(this.#states, now);
    const refusal = (revision: number | undefined): Outcome | undefined => {
      if (revision === undefined || revision <= 0) return undefined;
      if (revision > now) return refusalOutcome("mvcc: required revision is a future revision");
      if (revision < compacted) return refusalOutcome("mvcc: required revision has been compacted");
      return undefined;
    };
    const isLeaseGone = (step: TxnStep): boolean =>
      step.kind === "put" && step.lease !== undefined && !this.leases.includes(step.lease);
    if (request.kind !== "txn") {
      if (isLeaseGone(request)) return refusalOutcome("requested lease not found");
      const no = request.kind === "range" ? refusal(request.revision) : undefined;
      return no ?? this.#commitAndAnswer(change, change.step(request));
    }
    const succeeded = request.compares.every((compare) =>
      isCompareTrue(change.get(compare.key), compare),
    );
    const steps = succeeded ? request.success : request.failure;
    for (const step of steps) {
      if (isLeaseGone(step)) return refusalOutcome("requested lease not found");
      const no = step.kind === "range" ? refusal(step.revision) : undefined;
      if (no) return no;
    }
    const answers = steps.map((step) => change.step(step));
    return this.#commitAndAnswer(change, {
      kind: "txn",
      revision: change.revision,
      succeeded,
      answers,
    });
  }

  endLease(lease: string): void {
    const change = new PendingChange(this.#states, this.revision);
    const pairs = [...(this.#states[this.revision] ?? new Map<string, KvPair>()).values()];
    this.endedLeases.push(lease);
    this.leases[this.leases.indexOf(lease)] = `${lease}${this.endedLeases.length}`;
    for (const pair of pairs.toSorted((a, b) => (a.key < b.key ? -1 : 1))) {
      if (pair.lease === lease) change.step({ kind: "delete", key: pair.key });
    }
    this.#commitChange(change);
  }

  #compact(revision: number): Outcome {
    if (revision > this.revision)
      return refusalOutcome("mvcc: required revision is a future revision");
    if (revision <= this.compacted)
      return refusalOutcome("mvcc: required revision has been compacted");
    this.compacted = revision;
    return { kind: "answered", response: { kind: "compact", revision: this.revision } };
  }

  #commitAndAnswer(change: PendingChange, response: KvResponse): Outcome {
    this.#commitChange(change);
    return { kind: "answered", response };
  }

  #commitChange({ events, pairs }: PendingChange): void {
    if (events.length === 0) return;
    this.#states.push(pairs);
    this.events.set(this.revision, events);
  }
}

class PendingChange {
  readonly events: WatchEvent[] = [];
  readonly pairs: Map<string, KvPair>;
  readonly #states: readonly Pairs[];
  readonly #now: number;

  constructor(states: readonly Pairs[], now: number) {
    this.#states = states;
    this.#now = now;
    this.pairs = new Map(states[now]);
  }

  get revision(): number {
    return this.#now + (this.events.length > 0 ? 1 : 0);
  }

  get(key: string): KvPair | undefined {
    return this.pairs.get(key);
  }

  step(step: TxnStep): StepAnswer {
    switch (step.kind) {
      case "range": {
        const past = step.revision !== undefined && step.revision > 0;
        const pairs = past ? (this.#states[step.revision] ?? new Map()) : this.pairs;
        const all = pairsInRange(pairs, step);
        const limit = step.limit ?? 0;
        const cut = limit > 0 ? all.slice(0, limit) : all;
        const kvs = step.countOnly
          ? []
          : cut.map((kv) => (step.keysOnly ? { ...kv, value: "" } : kv));
        const more = !step.countOnly && all.length > cut.length;
        return { kind: "range", revision: this.revision, kvs, count: all.length, more };
      }
      case "put": {
        const { key, value, lease, prevKv } = step;
        const old = this.pairs.get(key);
        const modRevision = this.#now + 1;
        const createRevision = old ? old.createRevision : modRevision;
        const version = old ? old.version + 1 : 1;
        const kv = { key, value, createRevision, modRevision, version };
        this.pairs.set(key, lease === undefined ? kv : { ...kv, lease });
        this.events.push({ kind: "put", kv: this.pairs.get(key) ?? kv });
        return { kind: "put", revision: modRevision, ...(prevKv && old && { prevKv: old }) };
      }
      case "delete": {
        const found = pairsInRange(this.pairs, step);
        for (const { key } of found) {
          this.pairs.delete(key);
          this.events.push({ kind: "delete", key, modRevision: this.#now + 1 });
        }
        const prevKvs = step.prevKv ? found : [];
        return { kind: "delete", revision: this.revision, deleted: found.length, prevKvs };
      }
      case "txn": {
        const before = this.#states[this.#now];
        const succeeded = step.compares.every((one) => isCompareTrue(before?.get(one.key), one));
        const answers = (succeeded ? step.success : step.failure).map((one) => this.step(one));
        return { kind: "txn", revision: 0, succeeded, answers };
      }
      default:
        return unreachable(step, "step");
    }
  }
}

function pairsInRange(
  pairs: Pairs,
  keys: { readonly key: string; readonly rangeEnd?: string },
): KvPair[] {
  return [...pairs.values()]
    .filter(({ key }) => isWithin(keys, key))
    .toSorted((a, b) => (a.key < b.key ? -1 : 1));
}

export function isWithin(
  keys: { readonly key: string; readonly rangeEnd?: string },
  key: string,
): boolean {
  if (keys.rangeEnd === undefined) return key === keys.key;
  return key >= keys.key && (keys.rangeEnd === "\0" || key < keys.rangeEnd);
}

function isCompareTrue(pair: KvPair | undefined, { target, result, operand }: TxnCompare): boolean {
  if (target === "value") {
    assert(result === "=", "only equality of values is asked for here");
    return pair?.value === operand;
  }
  const found = { mod: pair?.modRevision, create: pair?.createRevision, version: pair?.version };
  const number = found[target] ?? 0;
  const wanted = Number(operand);
  return {
    "=": number === wanted,
    "!=": number !== wanted,
    "<": number < wanted,
    ">": number > wanted,
  }[result];
}

function refusalOutcome(text: string): Outcome {
  return { kind: "refused", error: `etcdserver: ${text}` };
}
