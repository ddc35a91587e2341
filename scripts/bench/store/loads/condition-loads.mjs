// @ts-check
/**
 * Loads on slow links and disks. Elections and failed requests are figures here, and do not repeat
 * the run.
 */
import { execFile, execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { prefixEnd } from "@sagong/base";
import { RangeRequest } from "@sagong/kv/client";
import { startAndRead } from "../../shared/first-answer.mjs";
import { LoadGeneratorProcess } from "../generator.mjs";
import { keyOf } from "../load/requests.mjs";
import { check, headerOf, leaderOf, withStore } from "../measure.mjs";
import { ensureKeys, putAll } from "./call-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */
/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("./load.mjs").Figure} Figure */
/** @typedef {import("../../shared/clusters.mjs").Cluster} Cluster */
/** @typedef {import("../load/run-calls.mjs").CallsJob} CallsJob */
/** @typedef {Pick<Load, "name" | "title" | "figures" | "once" | "run">} Work */

const KEYS = { prefix: "bench/far/", count: 2_000, bytes: 32 };
const LARGE_VALUE_BYTES = 1_500_000;
/** Keeps a fast disk from filling up. */
const LARGE_PUTS_PER_SECOND_MAX = 20;
const DELETED_VALUE_BYTES = 300;
/** A deletion that takes longer counts as a failure. */
const DELETION_LIMIT_MS = 300_000;
const LIVEZ_PAUSE_MS = 20;

/** @type {Figure} */
const RATE = { key: "perSecond", title: "", unit: "/s", better: "more", goal: 0.95 };
/** @type {Figure} */
const FAULTS = {
  key: "faults",
  title: "elections and failures",
  unit: "",
  better: "less",
  limit: 0,
};

/** @type {readonly Work[]} */
const CALLS = [
  ...[1, 1_000].map((inFlight) => smallCalls("put", "put", inFlight)),
  ...[1, 1_000].map((inFlight) => smallCalls("range", "range linearizable", inFlight)),
  {
    name: "large put",
    title: "put of 1.5 MB",
    figures: [RATE, { key: "getP99Ms", title: "p99 of gets", unit: "ms", better: "less" }, FAULTS],
    run: putLargeValues,
  },
];

/** @type {readonly Work[]} */
const FOLLOWER_CALLS = [
  loneFollowerCalls("put", "put"),
  loneFollowerCalls("range", "range linearizable"),
];

/** @type {readonly Work[]} */
const MIXED_CALLS = [
  {
    name: "mixed",
    title: "puts at a follower beside gets at the leader",
    figures: [RATE, { ...RATE, key: "getsPerSecond", title: "gets" }, FAULTS],
    run: putBesideGets,
  },
];

/** @type {readonly Load[]} */
export const CONDITION_LOADS = [
  ...[2, 60, 150].flatMap((ms) => under(`link ${ms} ms`, { roundTripMs: ms }, CALLS)),
  ...under("link 60 ms", { roundTripMs: 60 }, FOLLOWER_CALLS).map(withThreeMembers),
  ...under("link 60 ms", { roundTripMs: 60 }, MIXED_CALLS),
  ...[10, 100].flatMap((ms) => under(`sync ${ms} ms`, { syncMs: ms }, MIXED_CALLS)),
  ...under("link 20 Mbit", { roundTripMs: 2, megabits: 20 }, CALLS),
  ...[1, 10, 100].flatMap((ms) => under(`sync ${ms} ms`, { syncMs: ms }, CALLS)),
  ...under("link 200 ms", { roundTripMs: 200 }, [
    // The first amount is still in the leader's log.
    catchUp("log", { count: 2_000, valueBytes: 5_000 }),
    catchUp("snapshot", { count: 30_000, valueBytes: 1_000 }),
  ]),
  ...under("read 2 ms", { readMs: 2 }, [
    {
      name: "watched deletion",
      title: "watched deletion of the large store",
      once: true,
      figures: [
        { key: "peakMiB", title: "leader's memory", unit: "MiB", better: "less", goal: 1 },
        { key: "livezMs", title: "slowest /livez", unit: "ms", better: "less", limit: 250 },
        { key: "ms", title: "until the last event", unit: "ms", better: "less" },
        FAULTS,
      ],
      run: deleteWatchedKeys,
    },
  ]),
];

/**
 * @param {string} name
 * @param {import("../../shared/slow-places.mjs").Conditions} conditions
 * @param {readonly Work[]} works
 * @returns {Load[]}
 */
function under(name, conditions, works) {
  return works.map((work) => ({
    ...work,
    name: `conditions ${name} ${work.name}`,
    title: `${name}: ${work.title}`,
    suite: `conditions ${name}`,
    members: [3, 5],
    conditions,
  }));
}

/**
 * @param {string} name
 * @param {import("../load/run-calls.mjs").CallKind} kind
 * @param {number} inFlight
 * @returns {Work}
 */
function smallCalls(name, kind, inFlight) {
  return {
    name: `${name}@${inFlight}`,
    title: `${name}, ${inFlight.toLocaleString("en")} in flight`,
    figures: [RATE, FAULTS],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, KEYS);
      return countFaults(cluster, (endpoint) =>
        call(context, endpoint, { inFlight, mix: { [kind]: 1 } }),
      );
    },
  };
}

/** Among five voters, a follower needs two round trips. @param {Load} load @returns {Load} */
function withThreeMembers(load) {
  return { ...load, members: [3] };
}

/**
 * The client runs on the follower's machine, so that only the members' round trips count.
 * @param {string} name @param {import("../load/run-calls.mjs").CallKind} kind @returns {Work}
 */
function loneFollowerCalls(name, kind) {
  return {
    name: `follower ${name}`,
    title: `${name} at a follower, 1 in flight`,
    figures: [{ ...RATE, goal: 1.8 }, FAULTS],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, KEYS);
      const { endpoint, launcher } = await followerOf(cluster);
      const near = new LoadGeneratorProcess(launcher);
      const work = () =>
        call({ ...context, generator: () => near }, endpoint, { mix: { [kind]: 1 } });
      return countFaults(cluster, work).finally(() => near.stop());
    },
  };
}

/** A get may have to wait for a put that the follower commits first. @type {Load["run"]} */
async function putBesideGets(cluster, context) {
  await ensureKeys(cluster, context, KEYS);
  const follower = await followerOf(cluster);
  return countFaults(cluster, async (endpoint) => {
    const [puts, gets] = await Promise.all([
      call(context, follower.endpoint, { inFlight: 8, mix: { put: 1 } }),
      call(context, endpoint, { mix: { "range linearizable": 1 } }),
    ]);
    return { ...puts, getsPerSecond: gets.perSecond, failures: puts.failures + gets.failures };
  });
}

/** @param {Cluster} cluster */
async function followerOf(cluster) {
  const leader = await leaderOf(cluster);
  return cluster.members.find((one) => one !== leader) ?? leader;
}

/** Another client gets small keys meanwhile. @type {Load["run"]} */
async function putLargeValues(cluster, context) {
  await ensureKeys(cluster, context, KEYS);
  return countFaults(cluster, async (endpoint) => {
    const [puts, gets] = await Promise.all([
      call(context, endpoint, {
        mix: { put: 1 },
        keys: { ...KEYS, prefix: "bench/far-large/" },
        valueBytes: LARGE_VALUE_BYTES,
        requests: Math.ceil(LARGE_PUTS_PER_SECOND_MAX * context.seconds),
      }),
      call(context, endpoint, { mix: { "range linearizable": 1 } }),
    ]);
    return { ...puts, getP99Ms: gets.p99Ms, failures: puts.failures + gets.failures };
  });
}

/** @param {Context} context @param {string} endpoint @param {Pick<CallsJob, "mix"> & Partial<CallsJob>} job */
async function call({ generator, seconds, valueBytes, say }, endpoint, job) {
  const defaults = { endpoints: [endpoint], seconds, valueBytes, keys: KEYS, inFlight: 1 };
  const result = await generator().run({ type: "calls", order: "random", ...defaults, ...job });
  let failures = 0;
  for (const [text, count] of Object.entries(result.refused)) {
    say(`${count} × ${text}`);
    failures += count;
  }
  const { perSecond, p50Ms, p99Ms } = result;
  return { perSecond, p50Ms, p99Ms, failures };
}

/**
 * Runs work on the leader, and adds up its failures and the elections. A store that has failed and
 * still does not answer has an unknown number of elections.
 * @param {Cluster} cluster
 * @param {(endpoint: string) => Promise<Record<string, number> & { failures: number }>} work
 */
async function countFaults(cluster, work) {
  const before = await withStore(cluster.endpoints, headerOf);
  const figures = await work((await leaderOf(cluster)).endpoint);
  const after = await withStore(cluster.endpoints, headerOf).catch((error) => {
    if (figures.failures === 0) throw error;
    console.error(`${cluster.kind} still does not answer: ${String(error)}`);
  });
  if (!after) return { ...figures, elections: Number.NaN, faults: figures.failures };
  const elections = after.raftTerm - before.raftTerm;
  return { ...figures, elections, faults: elections + figures.failures };
}

/** @param {string} name @param {{ count: number, valueBytes: number }} missed @returns {Work} */
function catchUp(name, { count, valueBytes }) {
  return {
    name: `catch-up by ${name}`,
    title: `a restarted member catches up with ${(count * valueBytes) / 1e6} MB`,
    once: true,
    figures: [{ key: "ms", title: "", unit: "ms", better: "less", goal: 0.83 }],
    run: async (cluster, context) => {
      const member = await followerOf(cluster);
      const keys = { prefix: `bench/${name}/`, count, bytes: 32 };
      await cluster.stopMember(member);
      await putAll(cluster, { ...context, valueBytes }, keys);
      const request = RangeRequest.create({ key: keyOf(keys, count - 1) });
      const { ms, response } = await startAndRead(cluster, member, request);
      check(cluster, "keys were read", { asked: 1, done: response.kvs.length });
      return { ms };
    },
  };
}

/** The watch asks for the previous values. @type {Load["run"]} */
async function deleteWatchedKeys(cluster, context) {
  const keys = { prefix: "bench/deleted/", count: context.keys, bytes: 32 };
  await putAll(cluster, { ...context, valueBytes: DELETED_VALUE_BYTES }, keys, "scattered");
  const { folder, child } = await leaderOf(cluster);
  // Drops the leader's files from the file cache. Pages that it has mapped stay.
  const drop = ["dd", "if={}", "iflag=nocache", "count=0", "status=none", ";"];
  execFileSync("find", [folder, "-ignore_readdir_race", "-type", "f", "-exec", ...drop]);
  // proc(5): this value resets the peak of the resident memory.
  writeFileSync(`/proc/${child?.pid}/clear_refs`, "5");
  return countFaults(cluster, async (endpoint) => {
    const stopping = new AbortController();
    const began = performance.now();
    const [{ failures, events }, livezMs] = await Promise.all([
      deleteAndWatch(endpoint, keys.prefix, context).finally(() => stopping.abort()),
      findSlowestAnswer(`${endpoint}/livez`, stopping.signal),
    ]);
    if (events !== undefined) {
      check(cluster, "events had a previous value", { asked: keys.count, done: events });
    }
    const status = readFileSync(`/proc/${child?.pid}/status`, "utf8");
    const peakMiB = Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1024;
    const ms = events === undefined ? Number.NaN : performance.now() - began;
    return { peakMiB, livezMs, ms, failures };
  });
}

/** @param {string} endpoint @param {string} prefix @param {Context} context */
function deleteAndWatch(endpoint, prefix, { say }) {
  const key = Buffer.from(prefix);
  const range = { key, rangeEnd: prefixEnd(key) };
  return withStore([endpoint], async (client) => {
    const signal = AbortSignal.timeout(DELETION_LIMIT_MS);
    const options = { ...range, prevKv: true, fragment: true, signal };
    const { revision } = await headerOf(client);
    const watch = client.watch({ ...options, startRevision: revision + 1 });
    const failures = client.deleteRange(range, { timeoutMs: DELETION_LIMIT_MS }).then(
      () => 0,
      (error) => (say(String(error)), 1),
    );
    for await (const { events } of watch) {
      const whole = events.filter(({ prevKv }) => prevKv?.value.length === DELETED_VALUE_BYTES);
      if (events.length > 0) return { events: whole.length, failures: await failures };
    }
    say(`the watch got no event in ${DELETION_LIMIT_MS} ms`);
    return { events: undefined, failures: 1 + (await failures) };
  });
}

/**
 * curl takes the times, because this process pauses while it decodes the events.
 * @param {string} url
 * @param {AbortSignal} signal
 */
async function findSlowestAnswer(url, signal) {
  let slowestMs = 0;
  while (!signal.aborted) {
    const words = ["-sS", "--noproxy", "*", "-o", "/dev/null", "-w", "%{time_total}", url];
    const began = performance.now();
    const { stdout } = await promisify(execFile)("curl", words, { signal }).catch((error) => {
      if (!signal.aborted) throw error;
      // The answer would have taken at least this long.
      return { stdout: String((performance.now() - began) / 1_000) };
    });
    slowestMs = Math.max(slowestMs, 1_000 * Number(stdout));
    await sleep(LIVEZ_PAUSE_MS);
  }
  return slowestMs;
}
