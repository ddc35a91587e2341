// @ts-check
/** `npm run bench -- client`: measures `sagong/client` beside npm's `etcd3`, and under faults. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";
import { median } from "./shared/statistics.mjs";

const HELP = `npm run bench -- client [flags]

  speed     puts, gets and watch events per CPU second of the client, with 50 calls in flight, and
            hand-overs per second of a lock that 8 clients want. Each run has a process of its own.
            It needs etcd3, which \`npm run tools\` installs.
  recovery  the time from a fault of the client's member until its watch, mirror and lock waiter go on

  --only TEXT     run only the rows whose name contains TEXT, such as "speed" or "recovery"
  --runs N        runs of each row, of which the median counts (default 3)
  --program PATH  use this etcd as the server
  --json FILE     write the figures to FILE
  --no-build      use the existing build`;

const { flags } = readCommandLine(HELP, {
  only: { type: "string" },
  runs: { type: "whole", default: 3 },
  program: { type: "string" },
  json: { type: "string" },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { startStores } = await import("@sagong/orchestrator/stores");
const { FAULTS, measureRecovery } = await import("./client/recovery.mjs");

const SIZES = [
  { name: "100 B", bytes: 100, count: 30_000 },
  { name: "64 KiB", bytes: 65_536, count: 1_000 },
];
const LOADS = [
  ...["put", "get", "watch"].flatMap((kind) =>
    SIZES.map((size) => ({ ...size, kind, name: `${kind}, ${size.name}` })),
  ),
  { kind: "lock", name: "lock hand-over", bytes: 0, count: 300 },
];
const isWanted = (/** @type {string} */ name) => name.includes(flags.only ?? "");

/** @type {Record<string, { sagong: number, etcd3: number }>} */
const speed = {};
for (const load of LOADS.filter(({ name }) => isWanted(`speed ${name}`))) {
  /** @type {[number[], number[]]} */
  const [ours, theirs] = [[], []];
  for (let run = 0; run < flags.runs; run++) {
    await using stores = await startStores({ members: 1, program: flags.program });
    ours.push(await measureRate("sagong", load, stores));
    theirs.push(await measureRate("etcd3", load, stores));
  }
  const { sagong, etcd3 } = (speed[load.name] = { sagong: median(ours), etcd3: median(theirs) });
  console.log(`${load.name}: ${sagong} beside ${etcd3}, ratio ${(sagong / etcd3).toFixed(2)}`);
}

/** @type {Record<string, Record<string, number>>} */
const recoveryMs = {};
for (const fault of FAULTS.filter(({ name }) => isWanted(`recovery ${name}`))) {
  await using stores = await startStores({ program: flags.program });
  /** @type {Record<string, number>} */
  const longest = (recoveryMs[fault.name] = {});
  for (let run = 0; run < flags.runs; run++) {
    for (const [part, ms] of Object.entries(await measureRecovery(stores, fault)))
      longest[part] = Math.max(longest[part] ?? 0, ms);
  }
  console.log(`${fault.name}, longest ms:`, longest);
}
writeJson(flags.json, { speed, recoveryMs });

/**
 * @param {string} library @param {(typeof LOADS)[number]} load
 * @param {import("@sagong/orchestrator/stores").Stores} stores @returns {Promise<number>}
 */
async function measureRate(library, { kind, bytes, count }, stores) {
  const words = [library, kind, bytes, count, stores.endpoints[0]].map(String);
  const run = promisify(execFile)(process.execPath, [
    `${import.meta.dirname}/client/load.mjs`,
    ...words,
  ]);
  const store = stores.client();
  const value = Buffer.alloc(bytes, "v");
  // This process writes what the other one watches, as soon as that one is ready.
  const write = async () => {
    for (let i = 0; i < (2 * count) / 50; i++) await store.put("watched", value);
  };
  const writes = async () => {
    if (kind !== "watch" || !run.child.stdout) return;
    await once(run.child.stdout, "data");
    await Promise.all(Array.from({ length: 50 }, write));
  };
  const [{ stdout }] = await Promise.all([run, writes()]);
  return Math.round(Number(stdout.trim().split("\n").at(-1)));
}
