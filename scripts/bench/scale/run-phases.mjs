// @ts-check
/** Runs the benchmark's phases on one cluster, and returns their figures. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { machineFacts } from "../shared/machine.mjs";
import { ClusterUser } from "./cluster-user.mjs";
import { MeasuredCluster } from "./measured-cluster.mjs";
import { planApps } from "./workload.mjs";
import { WriteProber } from "./write-prober.mjs";

/**
 * @typedef {import("./measured-cluster.mjs").ClusterOptions & { pods: number, idle: number, limit: number }} Options
 * @typedef {Awaited<ReturnType<typeof runPhases>>} ScaleRecord
 * @typedef {import("./write-prober.mjs").Writes} Writes
 * @typedef {Record<string, number>} ByProcess
 */

/** The kernel walks all pages of a process for a sample, which takes CPU time from the cluster. */
const SAMPLE_MS = 3_000;
const SAMPLES_PER_PROGRESS_LINE = 5;
const UPDATED_SHARE = 0.1;

/** @param {Options} options */
export async function runPhases(options) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-scale-`);
  const machine = {
    ...machineFacts({ date: new Date().toISOString().slice(0, 10), folder, etcd: "etcd" }),
    node: execFileSync(options.node, ["-p", "process.versions.node"], { encoding: "utf8" }).trim(),
  };
  const cluster = new MeasuredCluster(`${folder}/data`, options);
  try {
    return { machine, ...(await measureCluster(cluster, `${folder}/data/kubeconfig`, options)) };
  } finally {
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {MeasuredCluster} cluster @param {string} kubeconfig @param {Options} options */
async function measureCluster(cluster, kubeconfig, { nodes, pods, idle, limit }) {
  const apps = planApps(pods);
  const updated = apps.slice(0, Math.ceil(apps.length * UPDATED_SHARE));
  const around = { cluster, limit, progress: () => "starting" };
  const phases = [
    await measurePhase("start, and register the nodes", () => cluster.ready(), around),
  ];
  const connect = () => connectWithKubeconfig(kubeconfig, { clock: realClock() }).client;
  const [client, proberClient] = [connect(), connect()];
  const user = new ClusterUser(client);
  try {
    const prober = new WriteProber(proberClient);
    await prober.createObjects();
    await user.synced(nodes);
    around.progress = () => `${user.readyPods} pods are ready`;
    /** @type {[string, () => Promise<Writes>][]} */
    const steps = [
      ["create pods until all are ready", () => prober.during(user.create(apps))],
      ["rolling update", () => prober.during(user.update(updated))],
      ["idle", () => prober.during(sleep(idle * 1_000))],
    ];
    for (const [name, work] of steps) phases.push(await measurePhase(name, work, around));
    const size = {
      nodes,
      pods,
      namespaces: new Set(apps.map(({ namespace }) => namespace)).size,
      deployments: apps.length,
      services: apps.filter(({ hasService }) => hasService).length,
      updatedPods: updated.reduce((sum, { replicas }) => sum + replicas, 0),
    };
    const lostLeases = await cluster.countLostLeases();
    return {
      size,
      phases,
      lostLeases,
      unreadyNodes: user.unreadyNodes,
      restarts: cluster.restarts,
    };
  } finally {
    await user.close();
    await Promise.all([client.close(), proberClient.close()]);
  }
}

/**
 * @param {string} name
 * @param {() => Promise<Writes | void>} work
 * @param {{ cluster: MeasuredCluster, limit: number, progress: () => string }} around
 */
async function measurePhase(name, work, { cluster, limit, progress }) {
  const began = performance.now();
  const elapsed = () => Math.round((performance.now() - began) / 100) / 10;
  const before = cluster.cpuSeconds();
  const done = work().then((writes) => ({ writes: writes ?? undefined, seconds: elapsed() }));
  /** The sample with the largest sum. @type {ByProcess} */
  let peakMB = {};
  for (let sample = 1; ; sample++) {
    const result = await Promise.race([done, sleep(SAMPLE_MS, undefined)]);
    const [memory, after] = [await cluster.memoryMB(), cluster.cpuSeconds()];
    if (sumOf(memory) > sumOf(peakMB)) peakMB = memory;
    const state = `${progress()}, ${sumOf(memory)} MB, ${sumOf(after).toFixed(0)} s of CPU`;
    if (result || sample % SAMPLES_PER_PROGRESS_LINE === 0)
      console.error(`${name}: ${result ? "done after " : ""}${elapsed()} s, ${state}`);
    if (result) return { name, ...result, cpuSeconds: differenceOf(after, before), peakMB };
    if (elapsed() > limit) throw new Error(`${name}: not done after ${limit} s: ${state}`);
  }
}

/** @param {ByProcess} values */
function sumOf(values) {
  return Object.values(values).reduce((sum, value) => sum + value, 0);
}

/** @param {ByProcess} after @param {ByProcess} before @returns {ByProcess} */
function differenceOf(after, before) {
  return Object.fromEntries(
    Object.entries(after).map(([name, value]) => [
      name,
      Math.round((value - (before[name] ?? 0)) * 100) / 100,
    ]),
  );
}
