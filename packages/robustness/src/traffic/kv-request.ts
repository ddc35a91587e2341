/**
 * Selects a key-value client's next request. Pure, except for random numbers and the value counter.
 */
import type { KvRequest, RangeOp, TxnCompare, TxnOp, TxnStep } from "../history/history.ts";
import { randomBetween, randomChance, oneOf, shuffle, pickWeighted } from "./random-choices.ts";
import type { KvAction, TrafficProfile } from "./traffic-profile.ts";
import type { TrafficClient } from "./traffic-client.ts";

/** The prefix of these clients' keys. Nobody else uses it. */
export const KV_PREFIX = "k";
export const KV_PREFIX_END = "l";
/** Maximum age of old revisions to read. Often older than the last compaction. */
const OLD_REVISIONS = 60;
/** More than the number of writes in a run, so the revision is certainly in the future. */
const FUTURE_REVISIONS = 1_000_000;

export function kvKey(number: number): string {
  return `${KV_PREFIX}${String(number).padStart(2, "0")}`;
}

/** Mod revisions that this client has read, perhaps long ago. */
export type KnownKeys = ReadonlyMap<string, number>;

export function nextKvRequest(
  client: TrafficClient,
  profile: Pick<TrafficProfile, "keys" | "weights">,
  known: KnownKeys,
): KvRequest {
  const { random } = client;
  const action = pickWeighted(random, profile.weights);
  const keys = Array.from({ length: profile.keys }, (_, i) => kvKey(i));
  const key = oneOf(random, keys);
  switch (action) {
    case "put":
      return { ...put(client, key), ...(randomChance(random, 0.3) && { prevKv: true }) };
    case "get":
      return { kind: "range", key };
    case "list":
    case "limited":
    case "old-revision":
    case "serializable":
      return rangeOf(client, action, keys);
    case "delete":
      return { kind: "delete", key, ...(randomChance(random, 0.3) && { prevKv: true }) };
    case "delete-range":
      return { kind: "delete", ...randomKeyRange(client, keys), prevKv: randomChance(random, 0.5) };
    case "compare-and-swap":
      return compareAndSwap(client, key, known);
    case "txn":
      return transaction(client, keys, known);
    case "txn-old-read":
      return oldReadInTransaction(client, keys);
  }
}

function put(client: TrafficClient, key: string) {
  return { kind: "put", key, value: client.run.uniqueValue(client.name) } as const;
}

function randomKeyRange(client: TrafficClient, keys: readonly string[]) {
  const pair = [oneOf(client.random, keys), oneOf(client.random, keys)] as const;
  const [from, to] = pair[0] <= pair[1] ? pair : [pair[1], pair[0]];
  // A half-open range that is never empty. It ends before an existing key, or right after one.
  const isUpToKey = from < to && randomChance(client.random, 0.5);
  return { key: from, rangeEnd: isUpToKey ? to : `${to}~` };
}

function rangeOf(client: TrafficClient, action: KvAction, keys: readonly string[]): RangeOp {
  const { random } = client;
  const all = { kind: "range", key: KV_PREFIX, rangeEnd: KV_PREFIX_END } as const;
  const one = { kind: "range", key: oneOf(random, keys) } as const;
  if (action === "limited") {
    return { kind: "range", ...randomKeyRange(client, keys), limit: randomBetween(random, [1, 4]) };
  }
  if (action === "old-revision") {
    return { ...(randomChance(random, 0.5) ? all : one), revision: oldRevision(client) };
  }
  if (action === "serializable") {
    return { ...(randomChance(random, 0.5) ? all : one), serializable: true };
  }
  const only = oneOf(random, [{}, {}, { keysOnly: true }, { countOnly: true }]);
  return {
    ...(randomChance(random, 0.6) ? all : { kind: "range", ...randomKeyRange(client, keys) }),
    ...only,
  };
}

/** Usually a revision that still exists, sometimes a compacted one, and rarely a future one. */
function oldRevision({ random, run }: TrafficClient): number {
  if (randomChance(random, 0.03)) return run.newestRevision + FUTURE_REVISIONS;
  if (randomChance(random, 0.15))
    return Math.max(1, run.compactedRevision + randomBetween(random, [-1, 1]));
  return Math.max(1, run.newestRevision - randomBetween(random, [0, OLD_REVISIONS]));
}

/** Writes like Kubernetes: only if the key has not changed since it was read. Otherwise reads the current version. */
function compareAndSwap(client: TrafficClient, key: string, known: KnownKeys): TxnOp {
  const operand = known.get(key) ?? 0;
  const isDelete = operand > 0 && randomChance(client.random, 0.1);
  return {
    kind: "txn",
    compares: [{ key, target: "mod", result: "=", operand }],
    success: [isDelete ? { kind: "delete", key } : put(client, key)],
    failure: [{ kind: "range", key }],
  };
}

/** One to three comparisons, and up to four steps in each branch, on different keys. */
function transaction(client: TrafficClient, keys: readonly string[], known: KnownKeys): TxnOp {
  const { random } = client;
  const compares = Array.from({ length: randomBetween(random, [0, 3]) }, () =>
    randomCompare(client, oneOf(random, keys), known),
  );
  return {
    kind: "txn",
    compares,
    success: randomTxnSteps(client, keys),
    failure: randomTxnSteps(client, keys),
  };
}

function randomTxnSteps(client: TrafficClient, keys: readonly string[]): TxnStep[] {
  const { random } = client;
  return shuffle(random, keys)
    .slice(0, randomBetween(random, [0, 4]))
    .flatMap((key): TxnStep[] => {
      const kind = pickWeighted(random, { put: 4, range: 3, delete: 1, around: 1 });
      if (kind === "range") return [{ kind, key }];
      if (kind === "delete") return [{ kind, key }];
      if (kind === "put") return [put(client, key)];
      // A read after the transaction's own write must return the written value.
      return [{ kind: "range", key }, put(client, key), { kind: "range", key }];
    });
}

function randomCompare(client: TrafficClient, key: string, known: KnownKeys): TxnCompare {
  const { random, run } = client;
  const result = oneOf(random, ["=", "!=", "<", ">"] as const);
  const target = oneOf(random, ["mod", "create", "version", "value"] as const);
  const mod = known.get(key) ?? 0;
  const operand = {
    mod,
    create: randomChance(random, 0.5) ? 0 : mod,
    version: randomBetween(random, [0, 3]),
    value: `${client.name}.${run.newestRevision}`,
  }[target];
  return { key, target, result, operand };
}

/** Reads an old revision between writes. If it is compacted, the whole transaction must have no effect (#18667). */
function oldReadInTransaction(client: TrafficClient, keys: readonly string[]): TxnOp {
  const key = oneOf(client.random, keys);
  const old = {
    kind: "range",
    key: oneOf(client.random, keys),
    revision: oldRevision(client),
  } as const;
  const write = put(client, key);
  const success = randomChance(client.random, 0.5) ? [old, write] : [write, old];
  return { kind: "txn", compares: [], success, failure: [] };
}
