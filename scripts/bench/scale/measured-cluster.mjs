// @ts-check
/** A running `sagong start`, with the CPU time and memory of its processes. Linux only. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { root } from "../../lib/prepare.mjs";
import { childrenOf, componentOf, ignoreGone } from "../../verify/soak/measure.mjs";
import { cpuMicros } from "../shared/clusters.mjs";

/** @typedef {{ node: string, nodes: number, portOffset: number }} ClusterOptions */

const READY = "The cluster is ready";
/** The largest quota that etcd recommends. The history of 150,000 new pods exceeds the default. */
const QUOTA_BYTES = 8 * 1024 ** 3;

export class MeasuredCluster {
  #child;
  #exited;
  #dataDir;
  /** The last sample of each process, also of those that have exited. @type {Map<number, { name: string, seconds: number }>} */
  #cpu = new Map();

  /** @param {string} dataDir @param {ClusterOptions} options */
  constructor(dataDir, { node, nodes, portOffset }) {
    this.#dataDir = dataDir;
    const flags = [`--data-dir=${dataDir}`, `--port-offset=${portOffset}`, "--nodes=0"];
    const words = ["start", ...flags, `--simulated-nodes=${nodes}`];
    this.#child = spawn(node, [`${root}packages/cli/bin/sagong.mjs`, ...words], {
      stdio: ["ignore", "pipe", "inherit"],
      env: { ...process.env, ETCD_QUOTA_BACKEND_BYTES: String(QUOTA_BYTES) },
    });
    this.#exited = once(this.#child, "exit");
  }

  /** Resolves when the cluster is ready and its nodes are registered. */
  async ready() {
    const { stdout } = this.#child;
    let said = "";
    for await (const chunk of stdout.iterator({ destroyOnReturn: false })) {
      said += String(chunk);
      if (said.includes(READY)) break;
    }
    stdout.resume();
    if (!said.includes(READY)) throw new Error(`sagong start did not become ready:\n${said}`);
  }

  /** Number of processes that replaced one with the same name. */
  get restarts() {
    return this.#cpu.size - new Set([...this.#cpu.values()].map(({ name }) => name)).size;
  }

  /** A leader that has lost its lease reads all objects again, and does no work meanwhile. */
  async countLostLeases() {
    let lost = 0;
    for (const name of ["controller-manager", "scheduler"]) {
      const log = await readFile(`${this.#dataDir}/log/${name}.log`, "utf8");
      lost += [...log.matchAll(/became leader/g)].length - 1;
    }
    return lost;
  }

  /** The CPU time since the start, by process. */
  cpuSeconds() {
    for (const { pid, name } of this.#processes()) {
      try {
        this.#cpu.set(pid, { name, seconds: cpuMicros(pid) / 1e6 });
      } catch (error) {
        ignoreGone(error);
      }
    }
    /** @type {Record<string, number>} */
    const sums = {};
    for (const { name, seconds } of this.#cpu.values()) sums[name] = (sums[name] ?? 0) + seconds;
    return sums;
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
    this.#child.kill("SIGTERM");
    await this.#exited;
  }

  #processes() {
    const { pid: own = 0 } = this.#child;
    return [own, ...childrenOf(own)].flatMap((pid) => {
      const name = componentOf(pid);
      return name === undefined ? [] : [{ pid, name }];
    });
  }
}
