// @ts-check
/**
 * Counters in config maps, with a writer and a watch at each API server. Each write adds one.
 * A read below an acknowledged count is a lost write. Any other step in a watch is a wrong event.
 */
import assert from "node:assert/strict";
import { CONFIG_MAPS, isApiError } from "@sagong/api";

/**
 * @typedef {import("@sagong/client").ObjectClient} ObjectClient
 * @typedef {import("@sagong/api").Stored<import("@sagong/api/gen/core-v1").ConfigMap>} Counter
 * @typedef {{ counts: Map<string, number>, version: string | undefined }} Position
 */

const COUNTERS_PER_SERVER = 20;
const namespace = "default";
const SELECTION = { namespace, labelSelector: "ledger" };
const REQUEST_MS = 30_000;
const WATCH_SECONDS = 15;

export class Ledger {
  figures = { acknowledged: 0, events: 0, relists: 0 };
  /** @type {Map<string, number>} */
  #acknowledged = new Map();
  /** By server. @type {Map<string, Position>} */
  #positions = new Map();
  #fail;

  /** @param {(problem: string) => void} fail */
  constructor(fail) {
    this.#fail = fail;
  }

  /** @param {string} server @param {ObjectClient} client */
  async createCounters(server, client) {
    for (let n = 0; n < COUNTERS_PER_SERVER; n++) {
      const metadata = { namespace, name: `${server}-${n}`, labels: { ledger: "" } };
      await client.create(CONFIG_MAPS, { metadata, data: { count: "0" } });
      this.#acknowledged.set(metadata.name, 0);
    }
  }

  /** @param {string} server @param {ObjectClient} client @param {number} round */
  async write(server, client, round) {
    const name = `${server}-${round % COUNTERS_PER_SERVER}`;
    const options = { signal: AbortSignal.timeout(REQUEST_MS) };
    const counter = await client.get(CONFIG_MAPS, { namespace, name }, options);
    const count = countOf(counter);
    const least = this.#acknowledged.get(name) ?? 0;
    if (count < least) this.#fail(`lost write: ${name} is ${count}, expected at least ${least}`);
    await client.update(CONFIG_MAPS, { ...counter, data: { count: String(count + 1) } }, options);
    this.#acknowledged.set(name, count + 1);
    this.figures.acknowledged++;
  }

  /** Continues the server's watch for a while. @param {string} server @param {ObjectClient} client */
  async watch(server, client) {
    const position = this.#positions.get(server) ?? (await listCounts(client));
    this.#positions.set(server, position);
    const events = client.watch(CONFIG_MAPS, {
      ...SELECTION,
      resourceVersion: position.version,
      timeoutSeconds: WATCH_SECONDS,
      signal: AbortSignal.timeout(REQUEST_MS),
    });
    try {
      for await (const { object } of events) {
        const { name, resourceVersion } = object.metadata;
        const expected = (position.counts.get(name) ?? 0) + 1;
        if (countOf(object) !== expected)
          this.#fail(`watch at ${server}: ${name} is ${countOf(object)}, expected ${expected}`);
        position.counts.set(name, countOf(object));
        position.version = resourceVersion;
        this.figures.events++;
      }
    } catch (error) {
      // A restarted server may say that it no longer has the events.
      if (isApiError(error, "Expired") || isApiError(error, "Gone")) {
        this.#positions.delete(server);
        this.figures.relists++;
      }
      throw error;
    }
  }

  /**
   * Returns a check that a server's list and watch have all writes that are acknowledged by now.
   * @returns {(server: string, client: ObjectClient) => Promise<void>}
   */
  checkpoint() {
    const acknowledged = [...this.#acknowledged];
    return async (server, client) => {
      const { counts } = await listCounts(client);
      for (const [name, least] of acknowledged) {
        if ((counts.get(name) ?? -1) < least)
          this.#fail(
            `lost write: ${server} lists ${name} as ${counts.get(name)}, expected ${least}`,
          );
        const seen = this.#positions.get(server)?.counts.get(name) ?? -1;
        assert(seen >= least, `watch at ${server}: ${name} is ${seen}, expected ${least}`);
      }
    };
  }
}

/** @param {ObjectClient} client @returns {Promise<Position>} */
async function listCounts(client) {
  const signal = AbortSignal.timeout(REQUEST_MS);
  const { items, metadata } = await client.list(CONFIG_MAPS, { ...SELECTION, signal });
  const counts = new Map(items.map((counter) => [counter.metadata.name, countOf(counter)]));
  return { counts, version: metadata.resourceVersion };
}

/** @param {Counter} counter */
function countOf({ data }) {
  return Number(data?.["count"]);
}
