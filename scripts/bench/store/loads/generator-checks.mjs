// @ts-check
/**
 * Runs the same load with h2load and with Sagong's own generator, on the same cluster in turns. The
 * difference shows how reliable the generator's figures are.
 */
import { ensureKeys, runCalls } from "./call-loads.mjs";
import { H2LOAD_LOADS, KEY } from "./h2load-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */

/** A key of the same length as h2load's key. */
const ONE_KEY = { prefix: "bench/key-000", count: 1, bytes: KEY.length };

/** @type {readonly Load[]} */
export const GENERATOR_CHECKS = [
  generatorCheckLoad("put@100", "put", 100),
  generatorCheckLoad("put@1000", "put", 1_000),
  generatorCheckLoad("range serializable@100", "range serializable", 100),
];

/**
 * @param {string} name name of the h2load load
 * @param {import("../load/run-calls.mjs").CallKind} kind
 * @param {number} inFlight
 * @returns {Load}
 */
function generatorCheckLoad(name, kind, inFlight) {
  const reference = H2LOAD_LOADS.find((load) => load.name === name);
  if (reference === undefined) throw new Error(`Cannot check ${name}: h2load does not make it`);
  return {
    name: `generator ${name}`,
    title: `our generator to h2load, ${name}`,
    suite: "calls",
    figures: [],
    run: async (cluster, full) => {
      // One figure consists of four runs here.
      const context = { ...full, seconds: full.seconds / 2 };
      await ensureKeys(cluster, context, ONE_KEY);
      const own = () =>
        runCalls(cluster, context, {
          inFlight,
          mix: { [kind]: 1 },
          keys: ONE_KEY,
          order: "random",
        });
      // This order cancels out a drift in the machine's speed.
      const figures = [
        await own(),
        await reference.run(cluster, context),
        await reference.run(cluster, context),
        await own(),
      ].map((one) => one["perSecond"] ?? Number.NaN);
      const [first = 0, second = 0, third = 0, fourth = 0] = figures;
      return {
        ownPerSecond: (first + fourth) / 2,
        h2loadPerSecond: (second + third) / 2,
        agreement: (first + fourth) / (second + third),
      };
    },
  };
}
