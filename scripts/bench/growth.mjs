// @ts-check
/**
 * `npm run bench -- growth`: checks that a store does not grow while its keys are overwritten and old
 * revisions are compacted. It puts at a steady rate and compacts every ten seconds. Each minute it
 * prints the resident memory of the members and the size of their databases.
 *
 * Growth is the median of the last quarter relative to the median of the second quarter. The first
 * quarter is not used, because caches fill during it.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { Cluster, freePorts } from "./shared/clusters.mjs";
import { isTimeout, SteadyWriter } from "./shared/steady-writer.mjs";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- growth [flags]

  --minutes N   duration (default 60)
  --rate N      puts per second (default 1000)
  --keys N      number of keys that are overwritten in turn (default 10000)
  --members N   cluster size: 1 or 3 (default 1)
  --etcd        measure Debian's etcd instead of Sagong
  --limit N     maximum growth in percent; the run fails above it (default 5)
  --json FILE   write all samples to FILE

Examples:
  npm run bench -- growth --minutes 10 --rate 5000
  npm run bench -- growth --members 3 --json growth.json`;

const TICK_MS = 20;
const COMPACT_EVERY_MS = 10_000;
const SAMPLE_EVERY_MS = 60_000;
const MIB = 1024 * 1024;
const WIDTH = 15;

const { flags } = readCommandLine(HELP, {
  minutes: { type: "number", default: 60 },
  rate: { type: "whole", default: 1_000 },
  keys: { type: "whole", default: 10_000 },
  members: { type: "whole", default: 1 },
  limit: { type: "number", default: 5 },
  etcd: { type: "boolean" },
  json: { type: "string" },
});
const { minutes, rate, keys, members, limit } = flags;
prepare();
// Imported after the build, which creates these modules.
const { createEtcdClient } = await import("@sagong/kv/client");
const { realClock } = await import("@sagong/base/real");

/** @typedef {{ minute: number, puts: number, residentMiB: number, databaseMiB: number }} Sample */

const folder = mkdtempSync(`${tmpdir()}/sagong-growth-`);
const cluster = new Cluster(flags.etcd ? "etcd" : "sagong", {
  folder,
  ports: await freePorts(2 * members),
  profile: undefined,
  flags: { snapshotCount: 10_000, logLevel: "error" },
});
/** @type {Sample[]} */
const samples = [];
cluster.start();
try {
  await cluster.ready();
  await run();
} finally {
  await cluster.remove();
  rmSync(folder, { recursive: true, force: true });
}
if (flags.json)
  writeFileSync(flags.json, `${JSON.stringify({ ...flags, samples }, undefined, 2)}\n`);
checkGrowth();

async function run() {
  const clients = cluster.endpoints.map((endpoint) =>
    createEtcdClient({ endpoints: [endpoint] }, { clock: realClock() }),
  );
  const [first] = clients;
  if (!first) throw new Error("a cluster without members");
  const writer = new SteadyWriter(first, keys);
  const startMs = performance.now();
  let [compactedMs, sampledMs] = [0, 0];
  printRow(["minute", "puts", "resident MiB", "database MiB"]);
  for (let nowMs = 0; nowMs < minutes * 60_000; nowMs = performance.now() - startMs) {
    writer.catchUpWith(Math.floor((nowMs / 1_000) * rate));
    if (nowMs - compactedMs >= COMPACT_EVERY_MS) {
      compactedMs = nowMs;
      await ignoreTimeout(() => first.compact({ revision: writer.revision }));
    }
    if (nowMs - sampledMs >= SAMPLE_EVERY_MS) {
      sampledMs = nowMs;
      const progress = { minute: Math.round(nowMs / 60_000), puts: writer.done };
      await ignoreTimeout(() => sample(clients, progress));
    }
    await new Promise((resolve) => setTimeout(resolve, TICK_MS));
  }
  await Promise.all(clients.map((client) => client.close()));
}

/**
 * Ignores a late answer, because one timeout should not end a run of an hour. The next request is
 * sent on schedule.
 * @param {() => Promise<unknown>} ask
 */
async function ignoreTimeout(ask) {
  try {
    await ask();
  } catch (error) {
    if (!isTimeout(error)) throw error;
    console.error("the store answered late");
  }
}

/**
 * @param {readonly import("@sagong/kv/client").EtcdClient[]} clients
 * @param {{ minute: number, puts: number }} progress
 */
async function sample(clients, { minute, puts }) {
  const answers = await Promise.all(clients.map((client) => client.status()));
  const inMiB = (/** @type {readonly number[]} */ bytes) => bytes.reduce((a, b) => a + b, 0) / MIB;
  const residentMiB = inMiB(cluster.residentBytes);
  const databaseMiB = inMiB(answers.map(({ dbSize }) => dbSize));
  samples.push({ minute, puts, residentMiB, databaseMiB });
  printRow([minute, puts, residentMiB.toFixed(0), databaseMiB.toFixed(1)]);
}

/** @param {readonly unknown[]} columns */
function printRow(columns) {
  console.log(columns.map((column) => String(column).padStart(WIDTH)).join(""));
}

function checkGrowth() {
  const quarter = (
    /** @type {number} */ n,
    /** @type {"residentMiB" | "databaseMiB"} */ figure,
  ) => {
    const from = Math.floor(((n - 1) * samples.length) / 4);
    const part = samples.slice(from, Math.floor((n * samples.length) / 4));
    const sorted = part.map((sample) => sample[figure]).toSorted((a, b) => a - b);
    return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
  };
  if (samples.length < 4) return console.log("too short to tell: four minutes are the least");
  let fails = false;
  for (const figure of /** @type {const} */ (["residentMiB", "databaseMiB"])) {
    const [before, after] = [quarter(2, figure), quarter(4, figure)];
    const percent = (after / before - 1) * 100;
    console.log(`${figure}: ${before.toFixed(1)} → ${after.toFixed(1)}, ${percent.toFixed(1)} %`);
    if (figure === "residentMiB") fails = percent > limit;
  }
  if (fails) {
    console.error(`Resident memory has grown by more than ${limit} %`);
    process.exitCode = 1;
  }
}
