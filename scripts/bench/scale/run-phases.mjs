// @ts-check
/** Runs the benchmark's phases on one control plane after another, and returns their figures. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { root } from "../../lib/prepare.mjs";
import { machineFacts } from "../shared/machine.mjs";
import { ClusterUser } from "./cluster-user.mjs";
import { subtract, unitsOf } from "./counts.mjs";
import { MeasuredCluster } from "./measured-cluster.mjs";
import { startOriginalPlane } from "./original-plane.mjs";
import { programIn } from "./program-in.mjs";
import { startSagongPlane } from "./sagong-plane.mjs";
import { planApps } from "./workload.mjs";
import { WriteProber } from "./write-prober.mjs";

/**
 * @typedef {Record<"nodes" | "pods" | "writes" | "idle" | "rest" | "settle" | "limit" | "portOffset", number>
 *   & { node: string, etcd: string, steady?: boolean | undefined, before: string | undefined, original: string | undefined }} Options
 * @typedef {Awaited<ReturnType<typeof runPhases>>} ScaleRecord
 * @typedef {Awaited<ReturnType<typeof measurePlane>>} PlaneRecord
 * @typedef {import("./measured-cluster.mjs").Plane} Plane
 * @typedef {import("./write-prober.mjs").Writes} Writes
 * @typedef {Record<string, number>} ByProcess
 * @typedef {{ cluster: MeasuredCluster, limit: number, progress: () => string }} Around
 */

/** The kernel walks all pages of a process for a sample, which takes CPU time from the cluster. */
const SAMPLE_MS = 3_000;
const SAMPLES_PER_PROGRESS_LINE = 5;
const UPDATED_SHARE = 0.1;
/** The API server records and compacts the store's history at this interval. */
const COMPACTION_MS = 300_000;
/** A write is recorded within one interval, and compacted by the next run, which takes a while. */
const COMPACTED_AFTER_MS = 2 * COMPACTION_MS + 60_000;

/**
 * @param {Options} options
 * @param {(record: object) => void} save gets the figures so far, because a later plane may fail
 */
export async function runPhases(options, save) {
  const { node, etcd, before, original, nodes, pods } = options;
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-scale-`);
  const machine = {
    ...machineFacts({ date: new Date().toISOString().slice(0, 10), folder, etcd }),
    node: outputOf(node, "-p", "process.versions.node"),
  };
  rmSync(folder, { recursive: true });
  const apps = planApps(pods);
  const updated = apps.slice(0, Math.ceil(apps.length * UPDATED_SHARE));
  const size = {
    nodes,
    pods,
    namespaces: new Set(apps.map(({ namespace }) => namespace)).size,
    deployments: apps.length,
    services: apps.filter(({ hasService }) => hasService).length,
    updatedPods: updated.reduce((sum, { replicas }) => sum + replicas, 0),
  };
  /** @param {string} plane @param {() => Promise<Plane>} start */
  const measure = async (plane, start) => {
    console.error(`${plane}:`);
    mkdirSync(folder, { mode: 0o700 });
    try {
      return await measurePlane(plane, start, { ...options, apps, updated });
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  };
  const sagongIn = (/** @type {string} */ build) => () =>
    startSagongPlane({ ...options, program: programIn(build) ?? "" }, folder);
  const kubernetes = original && outputOf(`${original}/kube-apiserver`, "--version");
  /** @type {PlaneRecord[]} */
  const beside = [];
  const record = {
    machine,
    size,
    kubernetes,
    ...(await measure("Sagong", sagongIn(root))),
    beside,
  };
  save(record);
  if (before !== undefined) beside.push(await measure("before", sagongIn(before)));
  save(record);
  if (original !== undefined) {
    const start = () => startOriginalPlane({ programs: original, etcd }, folder);
    beside.push(await measure("original", start));
  }
  save(record);
  return record;
}

/**
 * @param {string} name
 * @param {() => Promise<Plane>} start
 * @param {Options & Record<"apps" | "updated", readonly import("./workload.mjs").App[]>} options
 */
async function measurePlane(name, start, options) {
  const { apps, updated, settle, steady } = options;
  const began = performance.now();
  const plane = await start();
  const startSeconds = secondsSince(began);
  const cluster = new MeasuredCluster(plane);
  const connect = () => connectWithKubeconfig(plane.kubeconfig, { clock: realClock() }).client;
  const [client, proberClient] = [connect(), connect()];
  const user = new ClusterUser(client);
  const prober = new WriteProber(proberClient);
  const around = {
    cluster,
    limit: options.limit,
    progress: () => `${user.readyPods} pods are ready`,
  };
  /** @param {string} phase @param {() => Promise<Writes | void>} work */
  const run = (phase, work, settleSeconds = 0) =>
    countPhase(() => measurePhase(phase, work, around), { cluster, settleSeconds });
  const wait = () => sleep(options.idle * 1_000);
  const addNodes = () => cluster.startNodes(options).then(() => user.waitForNodes(options.nodes));
  try {
    await sleep(options.rest * 1_000);
    const empty = await run("idle without nodes", wait);
    const register = await run("register the nodes", addNodes, settle);
    const nodes = await run("idle without pods", wait);
    await prober.start(options.writes);
    const createApps = () => prober.during(user.create(apps));
    const create = await run("create pods until all are ready", createApps, settle);
    const update = await run("rolling update", () => prober.during(user.update(updated)), settle);
    const rest = () => prober.during(sleep(COMPACTED_AFTER_MS));
    const compact = steady ? [await run("wait for the compaction", rest)] : [];
    const idle = await run("idle", () => prober.during(steady ? sleep(COMPACTION_MS) : wait()));
    return {
      plane: name,
      startSeconds,
      phases: [empty, register, nodes, create, update, ...compact, idle].map(({ phase }) => phase),
      units: unitsOf({ empty, nodes, create, idle }, options.pods),
      lostLeases: await plane.countLostLeases(),
      unreadyNodes: user.unreadyNodes,
      restarts: cluster.restarts,
    };
  } finally {
    await Promise.all([prober.stop(), user.close()]);
    await Promise.all([client.close(), proberClient.close()]);
    await cluster.stop();
  }
}

/**
 * Counts during a phase and for a while after it, because events and endpoints follow late. The
 * kernel's counters exclude the work of serving the metrics.
 * @param {() => ReturnType<typeof measurePhase>} measure
 * @param {{ cluster: MeasuredCluster, settleSeconds: number }} options
 */
async function countPhase(measure, { cluster, settleSeconds }) {
  const before = { ...(await cluster.metricCounts()), ...cluster.processCounts() };
  const began = performance.now();
  const phase = await measure();
  await sleep(settleSeconds * 1_000);
  const seconds = secondsSince(began);
  const after = { ...cluster.processCounts(), ...(await cluster.metricCounts()) };
  return { phase, seconds, counts: subtract(after, before) };
}

/** @param {string} name @param {() => Promise<Writes | void>} work @param {Around} around */
async function measurePhase(name, work, { cluster, limit, progress }) {
  const began = performance.now();
  const elapsed = () => secondsSince(began);
  const before = cluster.processCounts().cpuMs;
  const done = work().then((writes) => ({ writes: writes ?? undefined, seconds: elapsed() }));
  /** The sample with the largest sum. @type {ByProcess} */
  let peakMB = {};
  for (let sample = 1; ; sample++) {
    const result = await Promise.race([done, sleep(SAMPLE_MS, undefined)]);
    const cpuSeconds = secondsBetween(cluster.processCounts().cpuMs, before);
    const memory = await cluster.memoryMB();
    if (sumOf(memory) > sumOf(peakMB)) peakMB = memory;
    const state = `${progress()}, ${sumOf(memory)} MB, ${sumOf(cpuSeconds).toFixed(1)} s of CPU`;
    if (result || sample % SAMPLES_PER_PROGRESS_LINE === 0)
      console.error(`  ${name}: ${result ? "done after " : ""}${elapsed()} s, ${state}`);
    if (result) return { name, ...result, cpuSeconds, peakMB };
    if (elapsed() > limit) throw new Error(`${name}: not done after ${limit} s: ${state}`);
  }
}

/** @param {string} program @param {string[]} words */
function outputOf(program, ...words) {
  return execFileSync(program, words, { encoding: "utf8" }).trim();
}

/** @param {number} beganMs */
function secondsSince(beganMs) {
  return Math.round((performance.now() - beganMs) / 100) / 10;
}

/** @param {ByProcess} values */
function sumOf(values) {
  return Object.values(values).reduce((sum, value) => sum + value, 0);
}

/** @param {ByProcess} afterMs @param {ByProcess} beforeMs @returns {ByProcess} */
function secondsBetween(afterMs, beforeMs) {
  return Object.fromEntries(
    Object.entries(afterMs).map(([name, ms]) => [name, (ms - (beforeMs[name] ?? 0)) / 1_000]),
  );
}
