/**
 * A client with more data than the others. In each round it writes a data set, reads and changes it
 * at random, and deletes it with one request. The run's conditions decide the size of the values, the
 * order of the keys and the watchers. The client sends one request at a time, so that even the
 * slowest conditions carry its load.
 */
import { encodeUtf8 } from "@sagong/base";
import { WatchCreateRequest } from "@sagong/kv/testing";
import type { KvRequest, PutOp } from "../history/history.ts";
import type { Conditions, WatcherKind } from "./conditions.ts";
import { oneOf, randomBetween, randomChance, shuffle } from "./random-choices.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

const ALL = { key: "d/", rangeEnd: "d0" } as const;
/** The data set has about this size, unless that needs too few or too many keys. */
const DATA_BYTES = 2_400_000;
const KEYS = { min: 3, max: 1_000 } as const;
/** Approximate size of a stored pair without its value. */
const PAIR_BYTES = 30;
/** A transaction stays below both of etcd's limits. */
const TXN_PUTS_MAX = 100;
const TXN_BYTES_MAX = 1_000_000;
const ACTIONS: readonly [number, number] = [0, 3];
const ACTION_PAUSE_MS = 500;
const ROUND_PAUSE_MS = 80_000;

type DataConditions = Pick<Conditions, "valueBytes" | "keyOrder">;

/** The size of the whole data set, and of the largest write. */
export function dataSetSizes({ valueBytes }: DataConditions): {
  readonly keys: number;
  readonly bytes: number;
  readonly putsPerWrite: number;
  readonly writeBytes: number;
} {
  const keys = Math.max(KEYS.min, Math.min(KEYS.max, Math.floor(DATA_BYTES / valueBytes)));
  const putsPerWrite = Math.max(1, Math.min(TXN_PUTS_MAX, Math.floor(TXN_BYTES_MAX / valueBytes)));
  const pairBytes = valueBytes + PAIR_BYTES;
  return { keys, bytes: keys * pairBytes, putsPerWrite, writeBytes: putsPerWrite * pairBytes };
}

export async function runDataSetClient(run: TrafficRun, conditions: DataConditions): Promise<void> {
  const client = new TrafficClient("loader", run);
  const { putsPerWrite } = dataSetSizes(conditions);
  while (!run.isStopping) {
    await client.pauseBetweenActions(ACTION_PAUSE_MS);
    const keys = keysInOrder(client, conditions);
    for (let i = 0; i < keys.length && !run.isStopping; i += putsPerWrite) {
      await client.perform(writeOf(client, keys.slice(i, i + putsPerWrite), conditions));
    }
    for (let left = randomBetween(client.random, ACTIONS); left > 0 && !run.isStopping; left--) {
      await client.pause(ACTION_PAUSE_MS);
      await client.perform(nextAction(client, keys, conditions));
    }
    await client.pause(ACTION_PAUSE_MS);
    await client.perform({ kind: "delete", ...ALL, prevKv: randomChance(client.random, 0.3) });
    await client.pause(ROUND_PAUSE_MS);
  }
  await client.close();
}

/** A watch of the whole data set. A slow watcher differs only in how it reads. */
export function dataSetWatch(
  { random, run }: TrafficClient,
  kind: WatcherKind,
): WatchCreateRequest {
  return WatchCreateRequest.create({
    key: encodeUtf8(ALL.key),
    rangeEnd: encodeUtf8(ALL.rangeEnd),
    startRevision: kind === "old-revision" ? Math.max(1, run.compactedRevision) : 0,
    prevKv: kind === "prev-kv" || randomChance(random, 0.3),
    fragment: kind === "fragments",
  });
}

function keysInOrder({ random }: TrafficClient, conditions: DataConditions): readonly string[] {
  const length = dataSetSizes(conditions).keys;
  const keys = Array.from({ length }, (_, i) => ALL.key + String(i).padStart(4, "0"));
  if (conditions.keyOrder === "scattered") return shuffle(random, keys);
  return conditions.keyOrder === "ascending" ? keys : keys.toReversed();
}

function writeOf(
  { run, name }: TrafficClient,
  keys: readonly string[],
  { valueBytes }: DataConditions,
): KvRequest {
  const success = keys.map((key): PutOp => ({
    kind: "put",
    key,
    value: run.uniqueValue(name, valueBytes),
  }));
  const [only] = success;
  return only && keys.length === 1 ? only : { kind: "txn", compares: [], success, failure: [] };
}

function nextAction(
  client: TrafficClient,
  keys: readonly string[],
  conditions: DataConditions,
): KvRequest {
  const { random } = client;
  const some = shuffle(random, keys).slice(0, dataSetSizes(conditions).putsPerWrite);
  switch (oneOf(random, ["list", "page", "get-some", "overwrite", "compare"] as const)) {
    case "list":
      return { kind: "range", ...ALL };
    case "page":
      return { kind: "range", ...ALL, key: oneOf(random, keys), limit: some.length };
    case "get-some": {
      const success = some.map((key) => ({ kind: "range", key }) as const);
      return { kind: "txn", compares: [], success, failure: [] };
    }
    case "overwrite":
      return writeOf(client, some, conditions);
    case "compare": {
      const compares = [{ ...ALL, target: "value", result: "!=", operand: "" }] as const;
      const success = [{ kind: "delete", key: oneOf(random, keys), prevKv: true }] as const;
      return { kind: "txn", compares, success, failure: [] };
    }
  }
}
