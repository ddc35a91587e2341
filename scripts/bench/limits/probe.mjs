// @ts-check
/**
 * Runs inside the measured API server (`node --expose-gc --import`). A timer notes the CPU time of
 * the main thread at each turn of the event loop. The benchmark reads the figures from a Unix
 * socket, whose path is in this module's URL.
 */
import { openSync, readSync } from "node:fs";
import { createServer } from "node:net";
import { getHeapStatistics } from "node:v8";
import { isMainThread } from "node:worker_threads";

const TICK_MS = 2;

/**
 * @typedef {object} Figures
 * @property {number} cpuMs CPU time of the main thread
 * @property {number} stretchMs the longest CPU time between two turns
 * @property {number} memoryBytes the highest growth of heap and buffers, with garbage
 */

const schedstat = openSync("/proc/thread-self/schedstat", "r");
const text = Buffer.alloc(64);

function cpuMs() {
  const length = readSync(schedstat, text, 0, text.length, 0);
  return Number.parseInt(text.toString("latin1", 0, length), 10) / 1e6;
}

function memoryBytes() {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/** Starts a measurement, and returns the function that ends it. @returns {() => Figures} */
function startMeasurement() {
  const [startMs, startBytes] = [cpuMs(), memoryBytes()];
  let [lastMs, stretchMs, peakBytes] = [startMs, 0, startBytes];
  const tick = () => {
    const nowMs = cpuMs();
    stretchMs = Math.max(stretchMs, nowMs - lastMs);
    peakBytes = Math.max(peakBytes, memoryBytes());
    lastMs = nowMs;
  };
  const timer = setInterval(tick, TICK_MS);
  return () => {
    tick();
    clearInterval(timer);
    return { cpuMs: lastMs - startMs, stretchMs, memoryBytes: peakBytes - startBytes };
  };
}

// Each connection is one measurement, which starts with the first byte. If that byte is `g`,
// garbage is collected first.
if (isMainThread) {
  createServer({ allowHalfOpen: true }, (socket) => {
    socket.once("data", (command) => {
      if (String(command) === "g") globalThis.gc?.();
      socket.write("started\n");
      const end = startMeasurement();
      socket.once("end", () => socket.end(JSON.stringify(end())));
    });
  })
    .listen(new URL(import.meta.url).searchParams.get("socket"))
    .unref();
}
