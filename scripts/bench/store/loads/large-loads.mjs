// @ts-check
/**
 * A store with a million keys: its memory, its start time, and the time to read a hundred thousand
 * keys. The keys are put once per product, one by one as clients do.
 */
import { RangeRequest } from "@sagong/kv/client";
import { startAndRead } from "../../shared/first-answer.mjs";
import { keyOf } from "../load/requests.mjs";
import { check } from "../measure.mjs";
import { ensureKeys, runCalls } from "./call-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */
/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("../../shared/clusters.mjs").Cluster} Cluster */

const KEY_BYTES = 64;
const RANGE_KEYS = 100_000;
/** Time after the last put for deferred work and for returning memory to the system. */
const SETTLE_MS = 5_000;
const MIB = 1024 * 1024;

/** @param {number} count */
export const largeKeys = (count) => ({ prefix: "bench/large/", count, bytes: KEY_BYTES });

/** @type {readonly Load[]} */
export const LARGE_LOADS = [
  {
    name: "memory",
    title: "resident memory with the large store",
    suite: "large",
    once: true,
    figures: [{ key: "residentMiB", title: "", unit: "MiB", better: "less", goal: 1 }],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, largeKeys(context.keys));
      await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
      return memoryOf(cluster);
    },
  },
  {
    name: "range 100k",
    title: "range of 100,000 keys",
    suite: "large",
    figures: [
      { key: "p50Ms", title: "p50", unit: "ms", better: "less", goal: 1 },
      { key: "p99Ms", title: "p99", unit: "ms", better: "less" },
    ],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, largeKeys(context.keys));
      return runCalls(cluster, context, {
        inFlight: 1,
        mix: { "range of all": 1 },
        // Keys of this length have the same number of digits in every key space.
        keys: largeKeys(Math.min(RANGE_KEYS, context.keys)),
        order: "sequential",
      });
    },
  },
  {
    name: "restart",
    title: "restart with the large store → first read",
    suite: "large",
    members: [1],
    isCold: true,
    figures: [{ key: "ms", title: "", unit: "ms", better: "less", goal: 1 }],
    run: restart,
  },
];

/** @param {Cluster} cluster */
function memoryOf({ residentBytes, anonymousBytes }) {
  const sum = (/** @type {readonly number[]} */ values) => values.reduce((a, b) => a + b, 0) / MIB;
  return {
    residentMiB: sum(residentBytes),
    largestMemberMiB: Math.max(...residentBytes) / MIB,
    // Excludes file-mapped pages, such as etcd's database.
    anonymousMiB: sum(anonymousBytes),
  };
}

/** @param {Cluster} cluster @param {Context} context */
async function restart(cluster, context) {
  const keys = largeKeys(context.keys);
  await ensureKeys(cluster, context, keys);
  const member = cluster.members[0];
  if (member === undefined) throw new Error("Cannot restart a cluster without members");
  await cluster.stopMember(member);
  const request = RangeRequest.create({ key: keyOf(keys, context.keys - 1) });
  const { ms, response } = await startAndRead(cluster, member, request);
  check(cluster, "keys were read", { asked: 1, done: response.kvs.length });
  await cluster.ready();
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
  return { ms, ...memoryOf(cluster) };
}
