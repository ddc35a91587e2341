// @ts-check
/**
 * `npm run bench -- client`: gets and puts per second, one at a time and 100 at once, with the client
 * of `sagong/client` and with the npm package `etcd3` (`npm run tools`), against one Sagong store.
 * Both clients run in this process in turns, so that other work on the machine affects both alike.
 * The CPU time per operation is that of the client alone.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build, root } from "../lib/prepare.mjs";

const ROUNDS = 5;
const ROUND_MS = 700;
const ETCD3 = `${root}.tools/etcd3/node_modules/etcd3`;

if (!existsSync(ETCD3)) throw new Error("etcd3 is not installed: run npm run tools");
build(["packages/orchestrator"]);
const { connectStore } = await import("../../packages/orchestrator/dist/client/index.js");
const { Etcd3 } = createRequire(import.meta.url)(ETCD3);

const dir = mkdtempSync(join(tmpdir(), "sagong-bench-client-"));
/** The server has its own process, so that only the clients are measured. */
const SERVER = `
  import { startStore } from ${JSON.stringify(`${root}packages/orchestrator/dist/index.js`)};
  const { endpoints } = await startStore({ dataDir: ${JSON.stringify(join(dir, "data"))} });
  console.log(endpoints[0]);
`;
const server = spawn(process.execPath, ["--input-type=module", "--eval", SERVER], {
  stdio: ["ignore", "pipe", "inherit"],
});
try {
  const [endpoint] = await once(server.stdout, "data");
  await measure(String(endpoint).trim());
} finally {
  server.kill("SIGTERM");
  await once(server, "exit");
  rmSync(dir, { recursive: true, force: true });
}

/** @param {string} endpoint */
async function measure(endpoint) {
  const ours = connectStore({ endpoints: endpoint });
  const theirs = new Etcd3({ hosts: endpoint });
  const value = "x".repeat(100);
  const clients = {
    sagong: { get: () => ours.get("k"), put: () => ours.put("k", value) },
    etcd3: { get: () => theirs.get("k").string(), put: () => theirs.put("k").value(value).exec() },
  };
  await ours.put("k", value);
  /** @type {Map<string, { count: number, ms: number, cpuMs: number }[]>} */
  const rounds = new Map();
  // Round 0 lets V8 compile the code and is not counted.
  for (let round = 0; round <= ROUNDS; round++) {
    for (const verb of /** @type {const} */ (["get", "put"])) {
      for (const inFlight of [1, 100]) {
        for (const [name, client] of Object.entries(clients)) {
          const result = await run(client[verb], inFlight);
          const title = `${verb}@${inFlight} ${name}`;
          if (round > 0) rounds.set(title, [...(rounds.get(title) ?? []), result]);
        }
      }
    }
  }
  console.log("load".padEnd(16), "a second".padStart(10), "client's CPU µs each".padStart(22));
  for (const [title, results] of rounds) {
    const median = (/** @type {number[]} */ all) => all.toSorted((a, b) => a - b)[ROUNDS >> 1] ?? 0;
    const rate = median(results.map(({ count, ms }) => (count / ms) * 1000));
    const cpu = median(results.map(({ count, cpuMs }) => (cpuMs / count) * 1000));
    console.log(title.padEnd(16), rate.toFixed(0).padStart(10), cpu.toFixed(0).padStart(22));
  }
  theirs.close();
  await ours.close();
}

/**
 * @param {() => Promise<unknown>} call
 * @param {number} inFlight
 */
async function run(call, inFlight) {
  const [startMs, cpu] = [performance.now(), process.cpuUsage()];
  let count = 0;
  const worker = async () => {
    while (performance.now() - startMs < ROUND_MS) {
      await call();
      count++;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  const { user, system } = process.cpuUsage(cpu);
  return { count, ms: performance.now() - startMs, cpuMs: (user + system) / 1000 };
}
