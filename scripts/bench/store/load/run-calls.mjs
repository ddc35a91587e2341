// @ts-check
/**
 * A closed loop of unary calls with a constant number of concurrent calls: each answered call is
 * followed by the next. A call counts as acknowledged only with status 0 and exactly one correct
 * answer. All other calls are counted by their error text.
 */
import { openConnection } from "./connection.mjs";
import { Histogram } from "./histogram.mjs";
import {
  LargeRangeRequests,
  PutRequests,
  RangeRequests,
  TxnRequests,
  UpdateRequests,
} from "./requests.mjs";

/** @typedef {"put" | "range linearizable" | "range serializable" | "txn" | "update" | "range of all"} CallKind */

/**
 * @typedef {object} CallsJob
 * @property {"calls"} type
 * @property {readonly string[]} endpoints
 * @property {number} inFlight number of concurrent calls in total
 * @property {Readonly<Partial<Record<CallKind, number>>>} mix weights
 * @property {import("./requests.mjs").Keys} keys
 * @property {"random" | "sequential" | "scattered" | "own"} order how a call's key is chosen;
 * `scattered`: each key once, far from the last one; `own`: each concurrent call always uses the same key
 * @property {number} valueBytes
 * @property {number} [seed] start of the random choices, above 0; default: the same in each run
 * @property {number} [seconds] time during which new calls start
 * @property {number} [requests] number of calls
 */

/**
 * @typedef {object} CallsResult
 * @property {Record<string, number>} acknowledged by kind
 * @property {Record<string, number>} refused refused calls by error text
 * @property {number} perSecond acknowledged
 * @property {number} seconds until the last answer
 * @property {number} meanMs
 * @property {number} p50Ms
 * @property {number} p99Ms
 * @property {number} maxMs
 */

/** Concurrent calls per connection, as with h2load. */
const STREAMS_MAX = 100;
/** Maximum number of different error texts that are kept. */
const REFUSALS_MAX = 20;
/** A step that reaches every key, because it divides no usual number of keys. */
const SCATTER_PRIME = 15_485_863;

/** @param {CallsJob} job @returns {Promise<CallsResult>} */
export async function runCalls(job) {
  const count = Math.max(job.endpoints.length, Math.ceil(job.inFlight / STREAMS_MAX));
  const connections = await Promise.all(
    Array.from({ length: count }, (_, i) =>
      openConnection(/** @type {string} */ (job.endpoints[i % job.endpoints.length])),
    ),
  );
  try {
    return await new CallLoop(job, connections).run();
  } finally {
    for (const connection of connections) connection.close();
  }
}

class CallLoop {
  /** @type {Record<string, number>} */
  acknowledged = {};
  /** @type {Record<string, number>} */
  refused = {};
  times = new Histogram();
  #job;
  #connections;
  #begun = 0;
  #underWay = 0;
  #beganAt = 0;
  #endsAt = Infinity;
  #chance;
  #kinds;
  /** @type {(value: void) => void} */
  #done = () => {};
  /** @type {(error: unknown) => void} */
  #failed = () => {};

  /**
   * @param {CallsJob} job
   * @param {readonly import("./connection.mjs").Connection[]} connections
   */
  constructor(job, connections) {
    this.#job = job;
    this.#connections = connections;
    this.#chance = new Xorshift(job.seed);
    // Each kind appears in a list of ten as often as its weight says, for example 80/20.
    this.#kinds = Object.entries(job.mix).flatMap(([kind, weight]) =>
      Array.from({ length: weight }, () => /** @type {CallKind} */ (kind)),
    );
    for (const kind of this.#kinds) this.acknowledged[kind] = 0;
  }

  /** @returns {Promise<CallsResult>} */
  async run() {
    const { inFlight, seconds } = this.#job;
    await new Promise((resolve, reject) => {
      this.#done = resolve;
      this.#failed = reject;
      this.#beganAt = performance.now();
      if (seconds !== undefined) this.#endsAt = this.#beganAt + seconds * 1_000;
      for (let i = 0; i < inFlight; i++) new Caller(this, this.#job, i, this.#connections).next();
    });
    const elapsed = (performance.now() - this.#beganAt) / 1_000;
    return {
      acknowledged: this.acknowledged,
      refused: this.refused,
      perSecond: this.times.count / elapsed,
      seconds: elapsed,
      ...this.times.summary(),
    };
  }

  /** Whether another call may start. @param {number} now */
  begin(now) {
    if (now >= this.#endsAt || this.#begun === this.#job.requests) return false;
    this.#begun++;
    this.#underWay++;
    return true;
  }

  kind() {
    const kinds = this.#kinds;
    const at = kinds.length === 1 ? 0 : this.#chance.below(kinds.length);
    return /** @type {CallKind} */ (kinds[at]);
  }

  /** @param {number} caller */
  key(caller) {
    const { order, keys } = this.#job;
    if (order === "own") return caller;
    if (order === "random") return this.#chance.below(keys.count);
    return ((this.#begun - 1) * (order === "scattered" ? SCATTER_PRIME : 1)) % keys.count;
  }

  /** @param {CallKind} kind @param {string | undefined} refusal @param {number} ms */
  end(kind, refusal, ms) {
    this.#underWay--;
    if (refusal === undefined) {
      this.acknowledged[kind] = (this.acknowledged[kind] ?? 0) + 1;
      this.times.record(ms);
    } else if (refusal in this.refused || Object.keys(this.refused).length < REFUSALS_MAX) {
      this.refused[refusal] = (this.refused[refusal] ?? 0) + 1;
    }
  }

  /** Called when a caller starts no more calls. The run ends when no call is in flight. */
  onCallerDone() {
    if (this.#underWay === 0) this.#done();
  }

  /** @param {unknown} error */
  fail(error) {
    this.#failed(error);
  }
}

/**
 * A caller that keeps one call in flight.
 * @implements {CallHandler}
 */
class Caller {
  #loop;
  #index;
  #connections;
  #connection;
  #requests;
  #calls = 0;
  /** @type {CallKind} */
  #kind = "put";
  #startedAt = 0;
  #answers = 0;
  #isRight = false;

  /**
   * @param {CallLoop} loop
   * @param {CallsJob} job
   * @param {number} index
   * @param {readonly Connection[]} connections
   */
  constructor(loop, job, index, connections) {
    this.#loop = loop;
    this.#index = index;
    // With fewer callers than connections, each caller uses several connections in turn, so that
    // all members get their share.
    this.#connections =
      job.inFlight < connections.length ? connections : [connections[index % connections.length]];
    this.#connection = /** @type {Connection} */ (this.#connections[0]);
    this.#requests = requestsOf(job);
  }

  next() {
    // While a chunk is processed, its arrival time is the current time.
    const now = this.#calls === 0 ? performance.now() : this.#connection.now;
    if (!this.#loop.begin(now)) {
      this.#loop.onCallerDone();
      return;
    }
    this.#connection = /** @type {Connection} */ (
      this.#connections[this.#calls % this.#connections.length]
    );
    this.#calls++;
    this.#kind = this.#loop.kind();
    this.#startedAt = now;
    this.#answers = 0;
    const requests = /** @type {Requests} */ (this.#requests[this.#kind]);
    try {
      this.#connection.call(requests.path, requests.next(this.#loop.key(this.#index)), this);
    } catch (error) {
      this.#loop.fail(error);
    }
  }

  /** @type {CallHandler["onMessage"]} */
  onMessage(bytes, start, end) {
    this.#answers++;
    this.#isRight = /** @type {Requests} */ (this.#requests[this.#kind]).isAnswer(
      bytes,
      start,
      end,
    );
  }

  /** @type {CallHandler["onEnd"]} */
  onEnd(status, text) {
    let refusal;
    if (status !== 0) refusal = `${status} ${text}`;
    else if (this.#answers !== 1) refusal = `${this.#answers} answers`;
    else if (!this.#isRight) refusal = `${this.#kind}: not the answer expected`;
    this.#loop.end(this.#kind, refusal, this.#connection.now - this.#startedAt);
    if (this.#connection.failure) this.#loop.fail(this.#connection.failure);
    else this.next();
  }
}

/** @param {CallsJob} job @returns {Partial<Record<CallKind, Requests>>} */
function requestsOf({ mix, keys, valueBytes }) {
  /** @type {Record<CallKind, () => Requests>} */
  const make = {
    put: () => new PutRequests(keys, valueBytes),
    "range linearizable": () => new RangeRequests(keys, { serializable: false }),
    "range serializable": () => new RangeRequests(keys, { serializable: true }),
    txn: () => new TxnRequests(keys, valueBytes),
    update: () => new UpdateRequests(keys, valueBytes),
    "range of all": () => new LargeRangeRequests(keys, { count: keys.count }),
  };
  return Object.fromEntries(
    Object.keys(mix).map((kind) => [kind, make[/** @type {CallKind} */ (kind)]()]),
  );
}

/** @typedef {import("./connection.mjs").Connection} Connection */
/** @typedef {import("./connection.mjs").CallHandler} CallHandler */
/** @typedef {import("./requests.mjs").Requests} Requests */

/** A pseudo-random sequence (32-bit xorshift). */
export class Xorshift {
  #state;

  constructor(seed = 0x9e3779b9) {
    this.#state = seed;
  }

  /** @param {number} limit */
  below(limit) {
    let x = this.#state;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    this.#state = x;
    return (x >>> 0) % limit;
  }
}
