// @ts-check
/** Runs `sagong start` once, with one pod. This module imports built packages. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { NODES, PODS } from "@sagong/api";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { readUsage, sum } from "./process-usage.mjs";

const POLL_MS = 10;
const LIMIT_MS = 60_000;
const MINUTE_MS = 60_000;
const POD = {
  metadata: { name: "first", namespace: "default" },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "main", image: "host", command: ["sleep", "1000000"] }],
  },
};

/**
 * @typedef {{ idleMs: number, sampleMs: number }} IdleTimes
 * @param {string} build a folder with `dist/program.js`, the program as `npx sagong` runs it
 * @param {readonly string[]} flags
 * @param {IdleTimes} [idleTimes] Without these, the cluster stops as soon as its pod runs.
 */
export async function measureStart(build, flags, idleTimes) {
  const dataDir = mkdtempSync(`${tmpdir()}/sagong-bench-`);
  const startedMs = performance.now();
  const args = [`${build}/dist/program.js`, "start", `--data-dir=${dataDir}`, ...flags];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  const { pid = 0 } = child;
  let said = "";
  let readyMs = Number.NaN;
  let readyCpuMs = Number.NaN;
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk) => {
      said += chunk;
      if (!Number.isNaN(readyMs) || !said.includes("The cluster is ready")) return;
      readyMs = performance.now() - startedMs;
      readyCpuMs = sum(Object.values(readUsage(pid)).map(({ cpuMs }) => cpuMs));
    });
  }
  const exited = once(child, "exit");
  try {
    const kubeconfig = `${dataDir}/kubeconfig`;
    await waitUntil(() => existsSync(kubeconfig));
    const { client } = connectWithKubeconfig(kubeconfig, { clock: realClock() });
    await waitUntil(() => client.list(NODES).then(() => true));
    const answerMs = performance.now() - startedMs;
    // The server creates the first namespaces shortly after its start.
    await waitUntil(() => client.create(PODS, POD).then(() => true));
    await waitUntil(async () => {
      const { status } = await client.get(PODS, POD.metadata);
      return status?.phase === "Running";
    });
    const runningMs = performance.now() - startedMs;
    await client.close();
    await waitUntil(() => !Number.isNaN(readyMs));
    const idle = idleTimes && (await measureIdle(pid, idleTimes));
    return { answerMs, readyMs, readyCpuMs, runningMs, idle };
  } catch (error) {
    throw new Error(`the cluster did not start:\n${said}`, { cause: error });
  } finally {
    child.kill("SIGINT");
    await exited;
    removeTreeSync(dataDir);
  }
}

/**
 * Returns each process's memory after the idle time, and its other figures per minute.
 * @param {number} pid @param {IdleTimes} times
 */
async function measureIdle(pid, { idleMs, sampleMs }) {
  await sleep(idleMs);
  const before = readUsage(pid);
  await sleep(sampleMs);
  const after = readUsage(pid);
  return Object.fromEntries(
    Object.entries(before).map(([name, first]) => {
      const perMinute = (/** @type {keyof typeof first} */ figure) =>
        (((after[name]?.[figure] ?? Number.NaN) - first[figure]) * MINUTE_MS) / sampleMs;
      const usage = {
        memoryMiB: first.memoryMiB,
        cpuMs: perMinute("cpuMs"),
        wakeUps: perMinute("wakeUps"),
        writtenKiB: perMinute("writtenKiB"),
      };
      return [name, usage];
    }),
  );
}

/** @param {() => boolean | Promise<boolean>} isDone */
async function waitUntil(isDone) {
  const end = performance.now() + LIMIT_MS;
  let last;
  while (performance.now() < end) {
    try {
      if (await isDone()) return;
    } catch (error) {
      last = error;
    }
    await sleep(POLL_MS);
  }
  throw new Error("not in time", { cause: last });
}
