// @ts-check
/**
 * One new process of `npm run bench -- start`. It calls the package's `startCluster()` as a test
 * would, and prints milliseconds and bytes as JSON.
 */
import { fileURLToPath } from "node:url";

const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "first" },
  spec: { containers: [{ name: "main", image: "none", command: ["sleep", "1000"] }] },
};

const begunMs = performance.now();
const root = fileURLToPath(new URL("../../..", import.meta.url));
const { startCluster } = await import(`${root}dist/testing.js`);
const importMs = performance.now() - begunMs;
const cluster = await startCluster();
const readyMs = performance.now() - begunMs;
await cluster.apply(POD);
await cluster.ready("pod/first", { timeoutMs: 60_000 });
const runningMs = performance.now() - begunMs;
const memoryBytes = process.memoryUsage.rss();
const secondAtMs = performance.now();
const second = await startCluster();
const secondMs = performance.now() - secondAtMs;
const secondBytes = process.memoryUsage.rss() - memoryBytes;
const stopAtMs = performance.now();
await Promise.all([cluster.stop(), second.stop()]);
const stopMs = performance.now() - stopAtMs;
console.log(
  JSON.stringify({ importMs, readyMs, runningMs, secondMs, stopMs, memoryBytes, secondBytes }),
);
