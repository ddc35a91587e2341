// @ts-check
/** A running control plane and its simulated nodes, with their counters and memory. Linux only. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import * as http from "node:http";
import * as https from "node:https";
import { text as readText } from "node:stream/consumers";
import { loadKubeconfig } from "@sagong/client/rest";
import { ignoreGone } from "../../verify/soak/measure.mjs";
import { cpuMicros } from "../shared/clusters.mjs";
import { countWakeUps } from "../shared/threads.mjs";
import { countsOfMetrics, NODES } from "./counts.mjs";

/**
 * @typedef {object} Plane
 * @property {string} kubeconfig of the administrator
 * @property {string} nodesKubeconfig
 * @property {readonly string[]} stores the client URLs of the store's members
 * @property {readonly { name: string, url: string }[]} components that count their own requests
 * @property {() => { name: string, pid: number }[]} processes
 * @property {() => Promise<number>} countLostLeases
 * @property {() => Promise<void>} stop
 */

export class MeasuredCluster {
  #plane;
  /** @type {{ child: import("node:child_process").ChildProcess, exited: Promise<unknown> } | undefined} */
  #nodes;
  /** The last sample of each process, also of those that have exited. @type {Map<number, { name: string } & ReturnType<typeof sampleProcess>>} */
  #samples = new Map();

  /** @param {Plane} plane */
  constructor(plane) {
    this.#plane = plane;
  }

  /** Resolves when the nodes are registered. @param {{ node: string, nodes: number }} options */
  async startNodes({ node, nodes }) {
    const words = [this.#plane.nodesKubeconfig, String(nodes)];
    const child = fork(new URL("nodes-process.mjs", import.meta.url), words, { execPath: node });
    this.#nodes = { child, exited: once(child, "exit") };
    await this.#nextMessageOfNodes();
  }

  /** Number of processes that replaced one with the same name. */
  get restarts() {
    return this.#samples.size - new Set([...this.#samples.values()].map(({ name }) => name)).size;
  }

  /** The kernel's counters since the start, by process. */
  processCounts() {
    for (const { pid, name } of this.#processes()) {
      try {
        this.#samples.set(pid, { name, ...sampleProcess(pid) });
      } catch (error) {
        ignoreGone(error);
      }
    }
    const sumBy = (/** @type {keyof ReturnType<typeof sampleProcess>} */ field) => {
      /** @type {Record<string, number>} */
      const sums = {};
      for (const one of this.#samples.values()) sums[one.name] = (sums[one.name] ?? 0) + one[field];
      return sums;
    };
    return { cpuMs: sumBy("cpuMs"), wakeUps: sumBy("wakeUps"), diskBytes: sumBy("diskBytes") };
  }

  /** The counters of the components' metrics since the start. */
  async metricCounts() {
    const { kubeconfig, stores, components } = this.#plane;
    const { server, certData: cert, keyData: key } = loadKubeconfig({ path: kubeconfig });
    const scrape = (/** @type {string} */ url) => fetchText(`${url}/metrics`, { cert, key });
    this.#nodes?.child.send("metrics");
    const [apiServer, members, nodes, clients] = await Promise.all([
      scrape(server),
      Promise.all(stores.map(scrape)),
      this.#nextMessageOfNodes(),
      Promise.all(components.map(async ({ name, url }) => [name, await scrape(url)])),
    ]);
    const byClient = { ...Object.fromEntries(clients), [NODES]: nodes };
    return countsOfMetrics({ apiServer, members, byClient });
  }

  /**
   * The proportional set size by process, in MB. A page that processes share counts once in the sum.
   * @returns {Promise<Record<string, number>>}
   */
  async memoryMB() {
    const sizes = this.#processes().map(async ({ pid, name }) => {
      const text = await readFile(`/proc/${pid}/smaps_rollup`, "utf8").catch(ignoreGone);
      const kibibytes = Number(/^Pss:\s+(\d+) kB/m.exec(text ?? "")?.[1] ?? 0);
      return [name, Math.round((kibibytes * 1024) / 1e6)];
    });
    return Object.fromEntries(await Promise.all(sizes));
  }

  async stop() {
    this.#nodes?.child.kill("SIGTERM");
    await this.#nodes?.exited;
    await this.#plane.stop();
  }

  async #nextMessageOfNodes() {
    if (!this.#nodes) return "";
    const { child, exited } = this.#nodes;
    const failure = exited.then(() => Promise.reject(new Error("the simulated nodes have exited")));
    const [message] = await Promise.race([once(child, "message"), failure]);
    return String(message);
  }

  #processes() {
    const pid = this.#nodes?.child.pid;
    return [...this.#plane.processes(), ...(pid === undefined ? [] : [{ pid, name: NODES }])];
  }
}

/** @param {number} pid */
function sampleProcess(pid) {
  const io = readFileSync(`/proc/${pid}/io`, "utf8");
  return {
    cpuMs: cpuMicros(pid) / 1_000,
    wakeUps: countWakeUps(pid),
    diskBytes: Number(/^write_bytes: (\d+)/m.exec(io)?.[1]),
  };
}

/**
 * The server's certificate is not checked: the original's components sign their own.
 * @param {string} url on loopback
 * @param {{ cert: string | undefined, key: string | undefined }} pair
 */
async function fetchText(url, pair) {
  const options = { ...pair, rejectUnauthorized: false, agent: false };
  const [response] = await once(
    (url.startsWith("https") ? https : http).get(url, options),
    "response",
  );
  const text = await readText(response);
  if (response.statusCode !== 200) throw new Error(`GET ${url}: ${response.statusCode} ${text}`);
  return text;
}
