// @ts-check
/**
 * `npm run bench -- size`: shows what the amount of data costs one member. It fills the member, then
 * measures its restarts in turns with a small and an empty member, and its memory under a mixed
 * load. Every answer is checked, and a wrong one ends the benchmark.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { machineFacts } from "./shared/machine.mjs";
import { KeySpace, STAMP_BYTES, VALUE_BYTES_MAX } from "./size/key-space.mjs";
import { isOnPath } from "./store/flags.mjs";

const HELP = `npm run bench -- size [flags]

  --keys N          number of keys, with names like those of Kubernetes (default 1000000)
  --value-bytes N   size of the values, which cannot be compressed (default 256)
  --puts-per-txn N  puts in each transaction of the fill (default 100)
  --rounds N        number of restarts of each kind (default 3)
  --seconds N       least duration of the mixed load; the single loads take half (default 20)
  --memory-mib N    limit memory and file cache during the loads, and omit the compaction (Linux, root)
  --data-dir DIR    keep the data in DIR; a later run with the same keys and values skips the fill
  --etcd FILE       also measure this etcd
  --before DIR      also measure the Sagong build of another checkout
  --json FILE       write all figures and facts about the machine to FILE
  --no-build        use the existing build

Examples:
  npm run bench -- size --etcd etcd --value-bytes 4000 --memory-mib 1024
  npm run bench -- size --keys 30000000 --value-bytes 700 --data-dir /var/tmp/size`;

const SMALL_KEYS = 1_000;

const { flags } = readCommandLine(HELP, {
  keys: { type: "whole", default: 1_000_000 },
  "value-bytes": { type: "whole", default: 256 },
  "puts-per-txn": { type: "whole", default: 100 },
  rounds: { type: "whole", default: 3 },
  seconds: { type: "number", default: 20 },
  "memory-mib": { type: "whole" },
  "data-dir": { type: "string" },
  etcd: { type: "string" },
  before: { type: "string" },
  json: { type: "string" },
  "no-build": { type: "boolean" },
});
const { keys, "value-bytes": valueBytes, "puts-per-txn": putsPerTxn, rounds, seconds } = flags;
const { etcd, before, "data-dir": dataDir, "memory-mib": memoryMiB } = flags;
if (valueBytes < STAMP_BYTES || valueBytes > VALUE_BYTES_MAX) {
  exitWithUsageError(`--value-bytes=${valueBytes}: expected ${STAMP_BYTES} to ${VALUE_BYTES_MAX}`);
}
if (etcd !== undefined && !isOnPath(etcd)) {
  exitWithUsageError(`--etcd=${etcd}: expected an etcd program`);
}
if (memoryMiB !== undefined && process.getuid?.() !== 0) {
  exitWithUsageError(`--memory-mib=${memoryMiB}: expected to run as root, for a control group`);
}
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { SizedMember } = await import("./size/sized-member.mjs");
const { reportText } = await import("./size/report.mjs");

if (dataDir !== undefined) mkdirSync(dataDir, { recursive: true });
// All members use the same disk.
const scratch = mkdtempSync(resolve(dataDir ?? tmpdir(), "sagong-size-"));
/** @type {import("./size/sized-member.mjs").SizedMember[]} */
const members = [];
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.once(signal, () => void cleanUp().then(() => process.exit(1)));
}
try {
  const date = new Date().toISOString().slice(0, 10);
  const machine = machineFacts({ date, folder: scratch, etcd: etcd ?? "etcd" });
  const results = [await measure("sagong")];
  if (before !== undefined) results.push(await measure("before"));
  if (etcd !== undefined) results.push(await measure("etcd"));
  console.log(`\n${keys.toLocaleString("en")} keys with values of ${valueBytes} bytes`);
  console.log(`Node ${machine.node}; starts are medians of ${rounds}\n\n${reportText(results)}`);
  const record = {
    machine,
    options: { keys, valueBytes, putsPerTxn, rounds, seconds, memoryMiB },
    results,
  };
  if (flags.json) writeFileSync(flags.json, `${JSON.stringify(record, undefined, 2)}\n`);
} finally {
  await cleanUp();
}

/**
 * @param {import("./shared/clusters.mjs").Kind} kind
 * @returns {Promise<import("./size/report.mjs").Result>}
 */
async function measure(kind) {
  const large = await createMember(kind, keys, dataDir ?? `${scratch}/large`);
  const small = await createMember(kind, SMALL_KEYS, `${scratch}/small`);
  const empty = await createMember(kind, 0, `${scratch}/empty`);
  await empty.fill(putsPerTxn);
  await small.fill(putsPerTxn);
  const fill = await large.fill(putsPerTxn);
  const afterFill = large.diskMiB;
  /** @type {import("./size/report.mjs").Result["starts"]} */
  const starts = { large: [], small: [], empty: [] };
  for (let round = 1; round <= rounds; round++) {
    starts.empty.push(await empty.restartTwice());
    starts.small.push(await small.restartTwice());
    const { afterStop, afterKill } = await large.restartTwice();
    starts.large.push({ afterStop, afterKill });
    const [stop, kill] = [afterStop.ms.toFixed(0), afterKill.ms.toFixed(0)];
    console.error(`${kind}: first answer ${stop} ms after a stop, ${kill} ms after a kill`);
  }
  console.error(`${kind}: loads`);
  const load = await large.runLoad(seconds, memoryMiB);
  return { kind, fill, diskMiB: { afterFill, atEnd: large.diskMiB }, starts, load };
}

/** @param {import("./shared/clusters.mjs").Kind} kind @param {number} count @param {string} folder */
async function createMember(kind, count, folder) {
  const member = await SizedMember.create(kind, new KeySpace(count, valueBytes), {
    folder,
    putsPerTxn,
    ...(etcd === undefined ? {} : { etcd }),
    ...(kind === "before" && before !== undefined ? { checkout: before } : {}),
  });
  members.push(member);
  return member;
}

async function cleanUp() {
  await Promise.all(members.map((member) => member.stop()));
  rmSync(scratch, { recursive: true, force: true });
}
