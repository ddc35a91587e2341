// @ts-check
/**
 * The scheduler of a benchmark in its own process, as `sagong scheduler` runs it. It reports its
 * progress to the parent. The first message contains the address of the API server. Every later
 * message is answered with a `Report`.
 */
import { quantile } from "../shared/statistics.mjs";

/**
 * @typedef {object} Connection
 * @property {string} checkout the checkout whose build is used
 * @property {string} endpoint of the object service
 * @property {{ ca: string, cert: string, key: string }} tls
 */

/**
 * @typedef {object} Report
 * @property {number} bound
 * @property {number} atMs time of the last acknowledged binding on this process' own clock
 * @property {number} spanMs time from the first acknowledged binding or eviction to the last
 * binding
 * @property {number} failed bindings
 * @property {number} decisions
 * @property {number} decisionP99Ms only at the end; NaN if the build does not report it
 */

let bound = 0;
let failed = 0;
let firstMs = 0;
let lastMs = 0;
/** @type {number[]} */
const decisions = [];

process.once("message", (/** @type {Connection} */ connection) => {
  void run(connection);
});
process.once("disconnect", () => process.exit(0));

/** @param {Connection} connection */
async function run({ checkout, endpoint, tls }) {
  const { createGrpcObjectClient } = await import(
    `${checkout}/packages/client/dist/grpc/grpc-object-client.js`
  );
  const { startScheduler } = await import(`${checkout}/packages/scheduler/dist/start-scheduler.js`);
  const { seededRandom } = await import(`${checkout}/packages/base/dist/index.js`);
  const { realClock, streamLogger } = await import(`${checkout}/packages/base/dist/real/index.js`);
  const clock = realClock();
  const write = (/** @type {string} */ line) => void process.stderr.write(line);
  startScheduler(
    {
      identity: "bench",
      onDecision: (/** @type {{ tookMs: number }} */ { tookMs }) => decisions.push(tookMs),
    },
    {
      client: withBindingCounter(createGrpcObjectClient({ endpoint, tls }, { clock })),
      clock,
      random: seededRandom(1),
      logger: streamLogger({ level: "error", clock, write }),
    },
  );
  process.on("message", (/** @type {"begin" | "end" | "progress"} */ asked) => {
    if (asked === "begin") resetCounters();
    /** @type {Report} */
    const report = {
      bound,
      failed,
      atMs: lastMs,
      spanMs: lastMs - firstMs,
      decisions: decisions.length,
      decisionP99Ms: asked === "end" ? quantile(decisions, 0.99) : Number.NaN,
    };
    process.send?.(report);
  });
  process.send?.("started");
}

/** Resets the counters, so that earlier pods do not count. */
function resetCounters() {
  bound = 0;
  failed = 0;
  firstMs = 0;
  lastMs = 0;
  decisions.length = 0;
}

/**
 * Wraps the client to count acknowledged bindings. This works with any build.
 * @template {object} Client
 * @param {Client} client
 * @returns {Client}
 */
function withBindingCounter(client) {
  return new Proxy(client, {
    get(target, name) {
      const member = Reflect.get(target, name);
      if (typeof member !== "function") return member;
      if (name === "delete") firstMs ||= performance.now(); // Preemption counts, too.
      if (name !== "createSubresource") return member.bind(target);
      return async (/** @type {unknown[]} */ ...args) => {
        try {
          const answer = await member.apply(target, args);
          lastMs = performance.now();
          firstMs ||= lastMs;
          bound++;
          return answer;
        } catch (error) {
          failed++;
          throw error;
        }
      };
    },
  });
}
