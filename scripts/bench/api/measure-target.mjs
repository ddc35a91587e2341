// @ts-check
/** Creates and gets pods at one API server. Measures rates, CPU time and memory. Linux only. */
import { readFileSync } from "node:fs";
import { cpuMicros } from "../shared/clusters.mjs";
import { watchBusiestThread } from "../shared/threads.mjs";
import { ApiClient } from "./api-client.mjs";
import { realisticPod } from "./realistic-pod.mjs";

const CONNECTIONS = 4;
const IN_FLIGHT = 50;
const GETS_PER_POD = 5;
const NAMESPACE = "/api/v1/namespaces/default";
const PODS = `${NAMESPACE}/pods`;

/**
 * @typedef {import("./start-targets.mjs").Target} Target
 *
 * @typedef {object} LoadResult
 * @property {number} perSecond
 * @property {Record<string, number>} cpuMicros CPU time per request, by process
 * @property {number} threadMicros CPU time per request of the busiest thread of all processes
 * @property {number} clientCores share of one core that the client used
 *
 * @typedef {object} TargetResult
 * @property {Record<string, LoadResult>} loads by title
 * @property {Record<string, number>} memoryMiB proportional set size after all loads, by process
 */

/**
 * @param {Target} target
 * @param {{ pods: number, warmUp: number }} counts
 * @returns {Promise<TargetResult>}
 */
export async function measureTarget(target, { pods, warmUp }) {
  const client = await ApiClient.connect(target, CONNECTIONS);
  const { headers = {} } = target;
  try {
    await createServiceAccount(client, headers);
    let created = 0;
    const create = () =>
      client.send(PODS, { method: "POST", body: realisticPod(created++), headers });
    const get = (/** @type {number} */ i) => client.send(`${PODS}/web-${i % pods}`, { headers });
    const cold = await measureLoad(target, create, pods);
    await measureLoad(target, create, warmUp); // V8 compiles during these requests.
    const warm = await measureLoad(target, create, pods);
    await measureLoad(target, get, pods);
    const gets = await measureLoad(target, get, pods * GETS_PER_POD);
    const loads = {
      [`pod creation, first ${pods.toLocaleString("en")}`]: cold,
      [`pod creation, after ${warmUp.toLocaleString("en")} more`]: warm,
      gets,
    };
    return { loads, memoryMiB: readEach(target, proportionalMiB) };
  } finally {
    client.close();
  }
}

/**
 * Both servers mount this account's token into each pod.
 * @param {ApiClient} client
 * @param {Record<string, string>} headers
 */
function createServiceAccount(client, headers) {
  const body = JSON.stringify({ metadata: { name: "web" } });
  return client.send(`${NAMESPACE}/serviceaccounts`, { method: "POST", body, headers });
}

/**
 * Sends `count` requests.
 * @param {Target} target
 * @param {(index: number) => Promise<unknown>} send
 * @param {number} count
 * @returns {Promise<LoadResult>}
 */
async function measureLoad(target, send, count) {
  const before = readEach(target, cpuMicros);
  const busiestMicros = watchBusiestThread([...target.processes.values()]);
  const [began, ownBefore] = [performance.now(), process.cpuUsage()];
  let next = 0;
  const worker = async () => {
    while (next < count) await send(next++);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
  const elapsedMs = performance.now() - began;
  const { user, system } = process.cpuUsage(ownBefore);
  return {
    perSecond: count / (elapsedMs / 1_000),
    cpuMicros: readEach(target, (pid, name) => (cpuMicros(pid) - Number(before[name])) / count),
    threadMicros: busiestMicros() / count,
    clientCores: (user + system) / 1_000 / elapsedMs,
  };
}

/**
 * @param {Target} target
 * @param {(pid: number, name: string) => number} read
 * @returns {Record<string, number>} rounded values by process
 */
function readEach({ processes }, read) {
  return Object.fromEntries(
    [...processes].map(([name, pid]) => [name, Math.round(read(pid, name))]),
  );
}

/** A page that several processes share counts once in their sum. @param {number} pid */
function proportionalMiB(pid) {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
  return Number(/^Pss:\s+(\d+) kB/m.exec(text)?.[1]) / 1_024;
}
