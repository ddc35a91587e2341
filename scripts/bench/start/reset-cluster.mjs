// @ts-check
/**
 * One new process of `npm run bench -- start`. It resets a cluster 500 times, each time after 100
 * changed objects, and prints milliseconds and bytes as JSON. Node needs `--expose-gc`.
 */
import { fileURLToPath } from "node:url";
import { median } from "../shared/statistics.mjs";

const RESETS = 500;
const CHANGED = 100;

const root = fileURLToPath(new URL("../../..", import.meta.url));
const { startCluster } = await import(`${root}dist/testing.js`);
const cluster = await startCluster();
/** @param {string} prefix @param {string} text */
const configMaps = (prefix, text) =>
  Array.from({ length: CHANGED / 2 }, (_, at) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: `${prefix}-${at}` },
    data: { text },
  }));
const liveBytes = () => {
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
};

await cluster.apply(configMaps("prepared", "a"));
await cluster.snapshot();
const [times, memory] = /** @type {[number[], number[]]} */ ([[], []]);
for (let round = 1; round <= RESETS; round++) {
  await cluster.apply([...configMaps("prepared", "b"), ...configMaps("new", "b")]);
  const begunMs = performance.now();
  await cluster.reset();
  times.push(performance.now() - begunMs);
  if (round % 100 === 0) memory.push(liveBytes());
}
await cluster.stop();
console.log(JSON.stringify({ firstMs: times[0], resetMs: median(times), memory }));
