// @ts-check
/**
 * Many services: the time until a proxy has applied all of them, the time for one further change,
 * and the proxy's CPU time and memory.
 */
import { residentBytes } from "../shared/clusters.mjs";
import { median, quantile } from "../shared/statistics.mjs";
import {
  cpuMicrosWithChildren,
  startEchoServer,
  waitUntil,
  findAnsweringServer,
} from "./network-bench.mjs";

const CREATED_AT_ONCE = 64;
const CHANGES = 20;
const SETTLE_MS = 2_000;
const MICROS = 1_000;

/**
 * Creates the services once for all modes.
 * @param {import("./network-bench.mjs").NetworkBench} bench
 * @param {{ services: number, endpoints: number }} options
 */
export async function createServices(bench, { services, endpoints }) {
  let next = 0;
  await Promise.all(
    Array.from({ length: CREATED_AT_ONCE }, async () => {
      for (let i = next++; i < services; i = next++) {
        const addresses = Array.from(
          { length: endpoints },
          (_, at) => `10.${128 + (i >> 12)}.${(i >> 4) & 255}.${((i & 15) << 4) + at}`,
        );
        await bench.createService(`s${i}`, addresses);
      }
    }),
  );
}

/**
 * @param {import("./network-bench.mjs").NetworkBench} bench
 * @param {import("./network-bench.mjs").Mode} mode
 */
export async function measureScale(bench, mode) {
  const servers = [await startEchoServer("127.1.2.1"), await startEchoServer("127.1.2.2")];
  const [one = "", two = ""] = servers.map(({ host }) => host);
  // Sorted after all other services.
  const name = `zz-${mode}`;
  const ip = await bench.createService(name, [one]);
  const startedMs = performance.now();
  const proxy = bench.startProxy(mode);
  await waitUntil("the last service answers", async () => (await findAnsweringServer(ip)) === one);
  const readyMs = performance.now() - startedMs;
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
  const startCpuMs = cpuMicrosWithChildren(proxy.pid) / MICROS;
  /** @type {number[]} */
  const changesMs = [];
  for (let i = 0; i < CHANGES; i++) {
    const wanted = i % 2 === 0 ? two : one;
    await bench.setEndpoints(name, [wanted]);
    const sinceMs = performance.now();
    await waitUntil("the change holds", async () => (await findAnsweringServer(ip)) === wanted);
    changesMs.push(performance.now() - sinceMs);
  }
  const result = {
    mode,
    readyMs,
    startCpuMs,
    changeP50Ms: median(changesMs),
    changeMaxMs: quantile(changesMs, 1),
    changeCpuMs: (cpuMicrosWithChildren(proxy.pid) / MICROS - startCpuMs) / CHANGES,
    memoryBytes: residentBytes(proxy.pid ?? 0),
  };
  await bench.stopComponent(proxy);
  for (const server of servers) server.close();
  return result;
}
