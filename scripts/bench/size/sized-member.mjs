// @ts-check
/** One member with a number of keys: its fill, its restarts, and its memory under load. */
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { RangeRequest } from "@sagong/kv/client";
import { Cluster, freePorts } from "../shared/clusters.mjs";
import { startAndRead } from "../shared/first-answer.mjs";
import { withStore } from "../store/measure.mjs";
import { CheckedRequests } from "./checked-requests.mjs";
import { fill, readProgress } from "./fill.mjs";
import { dropFromFileCache, MemoryLimit } from "./memory-limit.mjs";
import { runMixedLoad } from "./mixed-load.mjs";
import { runSingleLoads } from "./single-loads.mjs";

/** @typedef {import("./key-space.mjs").KeySpace} KeySpace */
/** @typedef {{ ms: number, cpuMs: number }} Start */

const MIB = 1024 * 1024;
const SAMPLE_MS = 50;
const QUOTA_BYTES = 2 ** 40;
/** The default of etcd 3.6. */
const SNAPSHOT_COUNT = 10_000;
const KILL_AFTER_MS = 2_000;
const PUTS_IN_FLIGHT = 100;
/** Number of the latest acknowledged writes that are read again after a kill. */
const CHECKED_WRITES = 1_000;

export class SizedMember {
  #cluster;
  #member;
  #space;
  #requests;
  #progressFile;
  /** @type {MemoryLimit | undefined} */
  #limit;

  /**
   * @param {import("../shared/clusters.mjs").Kind} kind
   * @param {KeySpace} space
   * @param {{ folder: string, putsPerTxn: number, etcd?: string, checkout?: string }} options
   */
  static async create(kind, space, { putsPerTxn, ...options }) {
    const cluster = new Cluster(kind, {
      ...options,
      ports: await freePorts(2),
      profile: undefined,
      flags: {
        snapshotCount: SNAPSHOT_COUNT,
        logLevel: "info",
        maxTxnOps: putsPerTxn,
        quotaBytes: QUOTA_BYTES,
      },
    });
    return new SizedMember(cluster, space);
  }

  /** @param {Cluster} cluster @param {KeySpace} space */
  constructor(cluster, space) {
    this.#cluster = cluster;
    this.#member = /** @type {import("../shared/clusters.mjs").ClusterMember} */ (
      cluster.members[0]
    );
    this.#space = space;
    this.#requests = new CheckedRequests(space);
    this.#progressFile = `${this.#member.folder}.json`;
    readProgress(this.#progressFile, space);
  }

  /** Blocks that the data folder occupies, including Raft's log. */
  get diskMiB() {
    const text = execFileSync("du", ["-sk", this.#member.folder], { encoding: "utf8" });
    return Number.parseInt(text, 10) / 1024;
  }

  /** Starts the member, puts the missing keys, and stops it. @param {number} putsPerTxn */
  async fill(putsPerTxn) {
    await startAndRead(this.#cluster, this.#member, RangeRequest.create({ key: Buffer.of(1) }));
    /** @param {number} filled @param {number} perSecond */
    const onStep = (filled, perSecond) => {
      const resident = this.#memory().residentMiB.toFixed(0);
      const keys = `${filled.toLocaleString("en")} keys`;
      console.error(`${this.#cluster.kind}: ${keys}, ${perSecond.toFixed(0)}/s, ${resident} MiB`);
    };
    const { result, peak } = await this.#withPeakMemory((client) =>
      fill(client, this.#space, { file: this.#progressFile, putsPerTxn, onStep }),
    );
    await this.#stopCleanly();
    return { keysPerSecond: result.filled / result.seconds, peak };
  }

  /**
   * Measures a start after a clean stop, and one after `kill -9` during overwrites. An empty member
   * stays empty, so it is killed while idle. The member is stopped before and afterwards.
   */
  async restartTwice() {
    const afterStop = await this.#start();
    await this.#killDuringOverwrites();
    const afterKill = await this.#start();
    await withStore(this.#cluster.endpoints, async (client) => {
      const latest = this.#requests.written.slice(-CHECKED_WRITES);
      await Promise.all(latest.map((number) => this.#requests.get(client, number)));
    });
    this.#requests.forgetWrites();
    await this.#stopCleanly();
    return { afterStop, afterKill };
  }

  /**
   * Starts the member, runs the single loads and the mixed one, and stops it.
   * @param {number} seconds
   * @param {number | undefined} memoryMiB etcd gets this limit after its start
   */
  async runLoad(seconds, memoryMiB) {
    if (memoryMiB !== undefined) {
      dropFromFileCache(this.#member.folder);
      this.#limit = new MemoryLimit(memoryMiB);
      this.#cluster.launcher = this.#limit.launcher;
      // Sagong sizes its caches at its start.
      if (this.#cluster.kind !== "etcd") this.#limit.enforce();
    }
    await this.#start();
    const afterStart = this.#memory();
    this.#limit?.enforce();
    const { result, peak } = await this.#withPeakMemory(async (client) => {
      const requests = {
        get: () => this.#requests.get(client),
        list: () => this.#requests.list(client),
        overwrite: () => this.#requests.overwrite(client),
        cachedKey: this.#space.key(0).toString(),
      };
      const alone = await runSingleLoads(this.#cluster, requests, seconds / 2);
      // Under a limit, etcd's compaction would read its whole file page by page.
      const mixed = { seconds, compacts: memoryMiB === undefined };
      return { alone, ...(await runMixedLoad(client, this.#requests, mixed)) };
    });
    await this.#stopCleanly();
    return { ...result, afterStart, peak };
  }

  async stop() {
    await this.#cluster.stop();
    this.#limit?.remove();
    this.#limit = undefined;
  }

  /** The first answer must contain the last acknowledged write. @returns {Promise<Start>} */
  async #start() {
    const { request, check } =
      this.#space.count > 0
        ? this.#requests.prepareGet(this.#requests.lastWritten)
        : { request: RangeRequest.create({ key: Buffer.of(1) }), check: undefined };
    const { ms, response } = await startAndRead(this.#cluster, this.#member, request);
    check?.(response);
    return { ms, cpuMs: this.#cluster.cpuMicros / 1_000 };
  }

  async #stopCleanly() {
    await this.#cluster.stop();
    if (this.#member.child?.signalCode !== "SIGKILL") return;
    throw new Error(`${this.#cluster.kind} did not stop after SIGTERM: see ${this.#member.log}`);
  }

  async #killDuringOverwrites() {
    if (this.#space.count === 0) return await this.#cluster.stopMember(this.#member, "SIGKILL");
    const killed = new AbortController();
    await withStore(this.#cluster.endpoints, async (client) => {
      const overwriteUntilKilled = async () => {
        try {
          while (!killed.signal.aborted) await this.#requests.overwrite(client, killed.signal);
        } catch (error) {
          // The kill breaks the puts that are in flight.
          if (!killed.signal.aborted) throw error;
        }
      };
      const kill = async () => {
        await sleep(KILL_AFTER_MS);
        const exited = this.#cluster.stopMember(this.#member, "SIGKILL");
        killed.abort();
        await exited;
      };
      await Promise.all([kill(), ...Array.from({ length: PUTS_IN_FLIGHT }, overwriteUntilKilled)]);
    });
  }

  #memory() {
    const { residentBytes, anonymousBytes } = this.#cluster;
    return {
      residentMiB: (residentBytes[0] ?? Number.NaN) / MIB,
      anonymousMiB: (anonymousBytes[0] ?? Number.NaN) / MIB,
    };
  }

  /**
   * @template T
   * @param {(client: import("@sagong/kv/client").EtcdClient) => Promise<T>} work
   */
  async #withPeakMemory(work) {
    const peak = this.#memory();
    const timer = setInterval(() => {
      // If the member has crashed, the work fails with its own error.
      if (this.#cluster.running.length === 0) return;
      const { residentMiB, anonymousMiB } = this.#memory();
      peak.residentMiB = Math.max(peak.residentMiB, residentMiB);
      peak.anonymousMiB = Math.max(peak.anonymousMiB, anonymousMiB);
    }, SAMPLE_MS);
    try {
      return { result: await withStore(this.#cluster.endpoints, work), peak };
    } finally {
      clearInterval(timer);
    }
  }
}
