// @ts-check
/**
 * Sends small reads to each member beside a load, at a steady rate over separate connections. The
 * reads show how long the load blocks other clients. Members that report their event loop delay are
 * asked for it too.
 */
import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { RangeRequest } from "@sagong/kv/client";
import { openConnection } from "./load/connection.mjs";
import { Histogram } from "./load/histogram.mjs";
import { withPrefix } from "./load/message-cutter.mjs";

/** @typedef {import("../shared/clusters.mjs").Cluster} Cluster */
/** @typedef {import("./load/connection.mjs").Connection} Connection */

const EVERY_MS = 5;
/** Maximum number of unanswered reads per member. More reads would only queue. */
const UNDER_WAY_MAX = 90;
const SCRAPE_LIMIT_MS = 30_000;
const MS = 1_000;

/**
 * Runs the work and returns how long other clients waited during it. Members that are not running
 * are skipped.
 * @param {Cluster} cluster
 * @param {readonly string[]} endpoints endpoints of the members that run during the whole load
 * @param {() => Promise<void>} work
 */
export async function measureStallsDuring(cluster, endpoints, work) {
  const connections = await Promise.all(endpoints.map((endpoint) => openConnection(endpoint)));
  const reads = connections.map((connection) => readProbe(connection));
  // Each scrape starts a new measurement.
  await Promise.all(endpoints.map((endpoint) => loopLag(endpoint)));
  const timer = setInterval(() => {
    for (const one of reads) one.send();
  }, EVERY_MS);
  try {
    await work();
    const lags = await Promise.all(endpoints.map((endpoint) => loopLag(endpoint)));
    const times = reads.map((one) => one.finish().summary());
    const worst = (/** @type {readonly number[]} */ values) => Math.max(...values);
    return {
      readP99Ms: worst(times.map(({ p99Ms }) => p99Ms)),
      readMaxMs: worst(times.map(({ maxMs }) => maxMs)),
      ...(cluster.kind === "etcd"
        ? {}
        : {
            loopP99Ms: worst(lags.map(({ p99 }) => p99)),
            loopMaxMs: worst(lags.map(({ max }) => max)),
          }),
    };
  } finally {
    clearInterval(timer);
    for (const connection of connections) connection.close();
  }
}

/** @typedef {{ type: "probe", endpoint: string, key: string, seconds: number }} ProbeJob */

/** Reads one key at the steady rate, and returns the times of the answers. @param {ProbeJob} job */
export async function runProbe({ endpoint, key, seconds }) {
  const connection = await openConnection(endpoint);
  const reads = readProbe(connection, key);
  const timer = setInterval(() => reads.send(), EVERY_MS);
  try {
    await sleep(seconds * MS);
    return reads.finish().summary();
  } finally {
    clearInterval(timer);
    connection.close();
  }
}

/** @param {Connection} connection */
function readProbe(connection, key = "bench/probe") {
  const request = RangeRequest.create({ key: Buffer.from(key), serializable: true });
  const framed = withPrefix(RangeRequest.encode(request));
  return new CallProbe(connection, "/etcdserverpb.KV/Range", framed);
}

/** Repeats one call, and records its times. */
export class CallProbe {
  #connection;
  #path;
  #times = new Histogram();
  /**
   * Send times of the unanswered calls.
   * @type {Set<number>}
   */
  #underWay = new Set();
  #framed;
  /** @type {string | undefined} */
  #refusal;

  /** @param {Connection} connection @param {string} path @param {Buffer} framed */
  constructor(connection, path, framed) {
    this.#path = path;
    this.#framed = framed;
    this.#connection = connection;
  }

  send() {
    if (this.#underWay.size >= UNDER_WAY_MAX) return;
    const sentAt = performance.now();
    this.#underWay.add(sentAt);
    this.#connection.call(this.#path, this.#framed, {
      onMessage: () => {},
      onEnd: (status, text) => {
        this.#underWay.delete(sentAt);
        this.#times.record(performance.now() - sentAt);
        if (status !== 0) this.#refusal ??= `${status} ${text}`;
      },
    });
  }

  /** Counts unanswered calls with the time that they have waited so far. */
  finish() {
    if (this.#refusal !== undefined) throw new Error(`a call was refused: ${this.#refusal}`);
    for (const sentAt of this.#underWay) this.#times.record(performance.now() - sentAt);
    return this.#times;
  }
}

/**
 * Event loop delay in milliseconds since the previous scrape: 99th percentile and maximum. NaN if
 * the member has no such gauge.
 * @param {string} endpoint
 */
async function loopLag(endpoint) {
  const text = await textOf(`${endpoint}/metrics`);
  const gauge = (/** @type {string} */ which) => {
    const sample = new RegExp(`^nodejs_eventloop_lag_${which}_seconds (\\S+)$`, "m").exec(text);
    return sample === null ? Number.NaN : Number(sample[1]) * MS;
  };
  return { p99: gauge("p99"), max: gauge("max") };
}

/** @param {string} url @returns {Promise<string>} */
export function textOf(url) {
  return new Promise((resolve, reject) => {
    const request = get(url, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (/** @type {string} */ chunk) => {
        text += chunk;
      });
      response.once("end", () => resolve(text));
      response.once("error", reject);
    });
    request.setTimeout(SCRAPE_LIMIT_MS, () => request.destroy(new Error(`no answer from ${url}`)));
    request.once("error", reject);
  });
}
