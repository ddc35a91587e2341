// @ts-check
/**
 * Patches config maps at a steady rate, and records how long each write takes. A write does not wait
 * for the one before it, so a pause of the server counts once for each write that it delays.
 */
import { CONFIG_MAPS } from "@sagong/api";
import { quantile } from "../shared/statistics.mjs";

/** @typedef {{ count: number, failed: number, p50Ms: number, p99Ms: number, maxMs: number }} Writes */

const INTERVAL_MS = 50;
const OBJECTS = 100;
const keyOf = (/** @type {number} */ i) => ({ namespace: "default", name: `probe-${i % OBJECTS}` });

export class WriteProber {
  #client;

  /** @param {import("@sagong/client").ObjectClient} client with a connection of its own */
  constructor(client) {
    this.#client = client;
  }

  async createObjects() {
    for (let i = 0; i < OBJECTS; i++)
      await this.#client.create(CONFIG_MAPS, { metadata: keyOf(i) });
  }

  /**
   * Writes until `work` has ended.
   * @param {Promise<unknown>} work
   * @returns {Promise<Writes>}
   */
  async during(work) {
    /** @type {Promise<{ ms: number, isFailed: boolean }>[]} */
    const writes = [];
    const timer = setInterval(() => writes.push(this.#write(writes.length)), INTERVAL_MS);
    await work.finally(() => clearInterval(timer));
    const results = await Promise.all(writes);
    const times = results.map(({ ms }) => Math.round(ms * 10) / 10);
    return {
      count: results.length,
      failed: results.filter(({ isFailed }) => isFailed).length,
      p50Ms: quantile(times, 0.5),
      p99Ms: quantile(times, 0.99),
      maxMs: quantile(times, 1),
    };
  }

  /** @param {number} index */
  async #write(index) {
    const began = performance.now();
    const patch = { data: { time: String(began) } };
    let isFailed = false;
    try {
      await this.#client.patch(CONFIG_MAPS, keyOf(index), patch, { type: "merge" });
    } catch (error) {
      console.error(`a write failed: ${String(error)}`);
      isFailed = true;
    }
    return { ms: performance.now() - began, isFailed };
  }
}
