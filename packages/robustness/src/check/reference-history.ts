/**
 * Generates histories of a correct store from a seed, to test the checkers. Client calls overlap,
 * and each takes effect at some moment between its start and its return. Some calls are never
 * answered, and may take effect at any later time. The histories include reads of old revisions,
 * reads from lagging members, compactions, expiring leases, and all kinds of watches.
 */
import { type Random, randomBelow } from "@sagong/base";
import type {
  History,
  KvRequest,
  Operation,
  Outcome,
  RangeOp,
  TxnCompare,
  WatchEvent,
  WatchRecord,
} from "../history/history.ts";
import { ReferenceStore } from "./reference-store.ts";
import { MS_PER_MOMENT, ReferenceWatcher } from "./reference-watcher.ts";

export interface ReferenceHistoryOptions {
  readonly random: Random;
  readonly clientCount: number;
  readonly keyCount: number;
  readonly operationCount: number;
  /** Percentage of operations with an unknown outcome. */
  readonly unknownPercent: number;
  /** Only gets, puts, deletes and compare-and-puts of single keys, without leases. */
  readonly isPlain?: boolean;
  /** Number of extra watches. There is always one watch that covers all keys from the beginning. */
  readonly watchCount?: number;
}

export interface ReferenceHistory extends History {
  /** The events of each revision, as an observer inside the store would see them. */
  readonly events: ReadonlyMap<number, readonly WatchEvent[]>;
}

export function referenceHistory(options: ReferenceHistoryOptions): ReferenceHistory {
  return new HistoryGenerator(options).run();
}

interface Call {
  readonly client: number;
  readonly calledAt: number;
  readonly request: KvRequest;
  readonly isLost: boolean;
  outcome: Outcome | undefined;
}

class HistoryGenerator {
  readonly #options: ReferenceHistoryOptions;
  readonly #store = new ReferenceStore();
  readonly #operations: Operation[] = [];
  readonly #watchers: ReferenceWatcher[] = [];
  /** Calls without an answer. They may take effect at any time. */
  readonly #lost: Call[] = [];
  #now = 0;

  constructor(options: ReferenceHistoryOptions) {
    this.#options = options;
  }

  run(): ReferenceHistory {
    const { random, clientCount, operationCount } = this.#options;
    const calls: (Call | undefined)[] = Array.from({ length: clientCount });
    this.#watch({ key: "\0", rangeEnd: "\0", startRevision: 2 });
    for (let called = 0; this.#operations.length < operationCount;) {
      this.#now++;
      this.#applyLateEffect();
      const client = randomBelow(random, calls.length);
      const call = calls[client];
      if (!call) {
        if (called++ < operationCount) calls[client] = this.#startCall(client);
      } else if (!call.outcome && !call.isLost) {
        call.outcome = this.#store.run(call.request, random);
      } else {
        this.#finishCall(call);
        calls[client] = undefined;
      }
      this.#advanceWatchers();
    }
    for (const watcher of this.#watchers) watcher.finish(++this.#now, this.#store);
    return {
      operations: this.#operations,
      watches: this.#watchers.map(({ record }) => record),
      leases: this.#store.endedLeases.map((id) => leaseRecord(id)),
      events: this.#store.events,
    };
  }

  /** Either applies an old unanswered request, or expires a lease. */
  #applyLateEffect(): void {
    const { random, isPlain } = this.#options;
    const ghost = this.#lost[randomBelow(random, 4 * this.#lost.length + 1)];
    if (ghost) {
      this.#store.run(ghost.request, random);
      this.#lost.splice(this.#lost.indexOf(ghost), 1);
    }
    const lease = isPlain ? undefined : this.#store.leases[randomBelow(random, 500)];
    if (lease !== undefined) this.#store.endLease(lease);
  }

  #startCall(client: number): Call {
    const { random, keyCount, unknownPercent, isPlain } = this.#options;
    const value = `${client}@${this.#now}`;
    const make = isPlain ? plainRequest : randomRequest;
    const request = make({ random, keyCount, value, store: this.#store });
    const isLost = randomBelow(random, 100) < unknownPercent;
    return { client, calledAt: this.#now, request, isLost, outcome: undefined };
  }

  #finishCall(call: Call): void {
    const { client, calledAt, request, isLost } = call;
    if (isLost) this.#lost.push(call);
    const outcome = call.outcome ?? { kind: "unknown", error: "lost" };
    const returnedAt = isLost ? undefined : this.#now;
    const isLagging = request.kind === "range" && request.serializable === true;
    this.#operations.push({
      client: `client-${client}`,
      member: isLagging ? "lagging" : `m${(client % 3) + 1}`,
      calledAt,
      calledMs: calledAt * MS_PER_MOMENT,
      returnedAt,
      returnedMs: returnedAt === undefined ? undefined : returnedAt * MS_PER_MOMENT,
      request,
      outcome,
    });
  }

  #advanceWatchers(): void {
    const { random, watchCount = 0 } = this.#options;
    if (this.#watchers.length <= watchCount && randomBelow(random, 20) === 0) {
      const { revision, compacted } = this.#store;
      const choices = [0, Math.max(1, compacted), revision, revision + 1, revision + 3];
      const startRevision = choices[randomBelow(random, choices.length)] ?? 0;
      const single = randomBelow(random, 3) === 0;
      this.#watch({ key: "k1", startRevision, ...(!single && { rangeEnd: "k3" }) });
    }
    const watcher = this.#watchers[randomBelow(random, 4 * this.#watchers.length)];
    watcher?.sendNextResponse(++this.#now, this.#store, random);
  }

  #watch(asked: Pick<WatchRecord, "key" | "rangeEnd" | "startRevision">): void {
    const { random } = this.#options;
    const isFirst = this.#watchers.length === 0;
    const chance = (): boolean => !isFirst && randomBelow(random, 3) === 0;
    const watcher = new ReferenceWatcher({
      ...asked,
      client: `watcher-${this.#watchers.length}`,
      member: "m1",
      prevKv: chance(),
      progressNotify: true,
      fragment: chance(),
      filters: chance() ? ["put"] : chance() ? ["delete"] : [],
      createdMs: this.#now * MS_PER_MOMENT,
      createdAt: this.#now,
    });
    watcher.create(++this.#now, this.#store);
    this.#watchers.push(watcher);
  }
}

function leaseRecord(id: string): History["leases"][number] {
  const [ttlMs, grantedMs] = [Number.MAX_SAFE_INTEGER, undefined];
  return { id, client: "nobody", ttlMs, grantCalledMs: 0, grantedMs, renewals: [], keys: [] };
}

interface RequestInputs {
  readonly random: Random;
  readonly keyCount: number;
  readonly value: string;
  readonly store: ReferenceStore;
}

function plainRequest({ random, keyCount, value, store }: RequestInputs): KvRequest {
  const key = `k${randomBelow(random, keyCount)}`;
  const found = store.get(key);
  const compare: TxnCompare =
    found && randomBelow(random, 2) === 0
      ? { key, target: "value", result: "=", operand: found.value }
      : { key, target: "mod", result: "=", operand: found?.modRevision ?? 0 };
  const put = { kind: "put", key, value } as const;
  const get = { kind: "range", key } as const;
  const requests: readonly KvRequest[] = [
    get,
    put,
    { kind: "delete", key },
    { kind: "txn", compares: [compare], success: [put], failure: [get] },
  ];
  return requests[randomBelow(random, requests.length)] as KvRequest; // The index is in range.
}

function randomRequest(choice: RequestInputs): KvRequest {
  const { random, store, value, keyCount } = choice;
  const dice = randomBelow(random, 100);
  if (dice < 45) return plainRequest(choice);
  if (dice < 48) {
    return { kind: "compact", revision: Math.max(1, store.revision - randomBelow(random, 9)) };
  }
  const key = `k${randomBelow(random, keyCount)}`;
  const rangeEnds = [undefined, "\0", `k${randomBelow(random, keyCount)}`];
  const rangeEnd = rangeEnds[randomBelow(random, rangeEnds.length)];
  const keys = { key, ...(rangeEnd !== undefined && rangeEnd > key && { rangeEnd }) };
  const all = rangeEnd === "\0" ? { key, rangeEnd } : keys;
  const prevKv = randomBelow(random, 2) === 0;
  if (dice < 55) return { kind: "delete", ...all, prevKv };
  const lease = store.leases[randomBelow(random, 2 * store.leases.length)];
  const put = { kind: "put", key, value, prevKv, ...(lease !== undefined && { lease }) } as const;
  if (dice < 65) return put;
  const range = rangeRequest(choice, all);
  if (dice < 85) return range;
  const { serializable: _, ...inTxn } = range;
  const compares: readonly TxnCompare[] = [
    { key, target: "version", result: ">", operand: randomBelow(random, 3) },
    { key, target: "create", result: "!=", operand: 0 },
  ];
  const open = { kind: "delete", key, rangeEnd: "\0" } as const;
  const nested = { kind: "txn", compares, success: [open], failure: [] } as const;
  return {
    kind: "txn",
    compares: compares.slice(0, randomBelow(random, 3)),
    success: dice < 88 ? [open, put, nested] : [inTxn, put, { kind: "range", key }],
    failure: [
      { kind: "delete", key: "k", rangeEnd: "k2", prevKv },
      { kind: "range", ...all },
    ],
  };
}

function rangeRequest({ random, store }: RequestInputs, keys: Pick<RangeOp, "key">): RangeOp {
  const chance = (): boolean => randomBelow(random, 4) === 0;
  const revision = Math.max(1, store.revision + 1 - randomBelow(random, 12));
  return {
    kind: "range",
    ...keys,
    ...(chance() && { revision }),
    ...(chance() && { limit: 1 + randomBelow(random, 3) }),
    ...(chance() && { serializable: true }),
    ...(chance() && { keysOnly: true }),
    ...(chance() && { countOnly: true }),
  };
}
