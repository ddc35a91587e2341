// @ts-check
/**
 * Patches config maps at a steady rate, and records how long each write takes. A write does not wait
 * for the one before it, so a pause of the server counts once for each write that it delays.
 */
import { CONFIG_MAPS } from "@sagong/api";
import { quantile } from "../shared/statistics.mjs";

/** @typedef {{ count: number, failed: number, p50Ms: number, p99Ms: number, maxMs: number }} Writes */

const OBJECTS = 100;
const keyOf = (/** @type {number} */ i) => ({ namespace: "default", name: `probe-${i % OBJECTS}` });

export class WriteProber {
  #client;
  /** @type {Promise<{ ms: number, isFailed: boolean }>[]} */
  #writes = [];
  /** @type {NodeJS.Timeout | undefined} */
  #timer;

  /** @param {import("@sagong/client").ObjectClient} client with a connection of its own */
  constructor(client) {
    this.#client = client;
  }

  /** Writes from now on, until `stop()`. @param {number} perSecond */
  async start(perSecond) {
    if (perSecond === 0) return;
    for (let i = 0; i < OBJECTS; i++)
      await this.#client.create(CONFIG_MAPS, { metadata: keyOf(i) });
    const writes = this.#writes;
    this.#timer = setInterval(() => writes.push(this.#write(writes.length)), 1_000 / perSecond);
  }

  async stop() {
    clearInterval(this.#timer);
    await Promise.all(this.#writes);
  }

  /**
   * Reports on the writes that begin before `work` has ended.
   * @param {Promise<unknown>} work
   * @returns {Promise<Writes | undefined>} undefined without writes
   */
  async during(work) {
    const first = this.#writes.length;
    await work;
    const results = await Promise.all(this.#writes.slice(first));
    if (results.length === 0) return undefined;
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
