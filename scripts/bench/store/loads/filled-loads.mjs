// @ts-check
/**
 * Puts, transactions, reads and watches on a store that holds a million keys. The calls choose
 * random keys among all of them, so that a cache of recent keys does not help.
 */
import { ensureKeys, runCalls } from "./call-loads.mjs";
import { largeKeys } from "./large-loads.mjs";
import { runWatch } from "./watch-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */

const WATCH = { name: "filled watch", keys: 1_000, watchersPerKey: 10 };

/** @type {readonly Load[]} */
export const FILLED_LOADS = [
  callLoad("put@1000", "put, 1,000 in flight", { kind: "put", inFlight: 1_000 }),
  callLoad("txn@100", "txn (compare mod, put), 100 in flight", { kind: "update", inFlight: 100 }),
  callLoad("range@100", "linearizable range, 100 in flight", {
    kind: "range linearizable",
    inFlight: 100,
  }),
  filledLoad("watch 1000x10", "watch, 1,000 keys × 10 watchers, events", (cluster, context) =>
    runWatch(WATCH, cluster, context, { window: 1_000 }),
  ),
];

/**
 * @param {string} name
 * @param {string} title
 * @param {{ kind: import("../load/run-calls.mjs").CallKind, inFlight: number }} call
 */
function callLoad(name, title, { kind, inFlight }) {
  return filledLoad(name, title, (cluster, context) =>
    runCalls(cluster, context, {
      inFlight,
      mix: { [kind]: 1 },
      keys: largeKeys(context.keys),
      order: "random",
      // Each run uses other keys than the run before.
      seed: Math.ceil(performance.now()),
    }),
  );
}

/** @param {string} name @param {string} title @param {Load["run"]} run @returns {Load} */
function filledLoad(name, title, run) {
  return {
    name: `filled ${name}`,
    title: `large store: ${title}`,
    suite: "filled",
    figures: [{ key: "perSecond", title: "", unit: "/s", better: "more" }],
    calibrate: async (clusters, context) => {
      for (const cluster of clusters) await ensureKeys(cluster, context, largeKeys(context.keys));
    },
    run,
  };
}
