// @ts-check
/**
 * `npm run bench -- store`: compares the Sagong store with etcd. One cluster at a time runs
 * under the same load, in alternation. The result has medians, ratios, and the goals.
 * Both have fsync on, the same flags, and their data on the same disk. `--help` shows the flags and
 * `--list` the loads.
 *
 * Every run is checked against the store afterwards. A run that lost, refused or invented data is
 * repeated. After several failed attempts the benchmark ends.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { HELP, isOnPath, readFlags } from "./store/flags.mjs";
import { prepare } from "../lib/prepare.mjs";
import { runInNamespaces } from "../lib/run-in-namespaces.mjs";

const flags = readFlagsOrExit();
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { ALL_LOADS, chooseLoads } = await import("./store/loads/all-loads.mjs");
const { Bench } = await import("./store/run-suites.mjs");
const { compareGenerators, summarize } = await import("./store/summary.mjs");
const { machineFacts } = await import("./shared/machine.mjs");
const { readRecord, recordText, reportText } = await import("./store/report.mjs");
const { chartSvg } = await import("./store/chart.mjs");

if (flags.list) {
  for (const { name, title } of ALL_LOADS) console.log(`${name.padEnd(36)}${title}`);
  process.exit(0);
}
if (flags.from !== undefined) {
  show(readRecord(flags.from));
  process.exit(0);
}
if (!isOnPath("h2load")) {
  exitWithError(
    "h2load is not on the PATH: `npm run tools` installs it (Debian), or nghttp2 (Homebrew)",
  );
}
const loads = chooseLoadsOrExit();
// Slow links and disks exist only in namespaces, where this script is the first process.
if (loads.some(({ conditions }) => conditions) && !(process.pid === 1 && process.connected)) {
  const { missingForChaos } = await import("../../test/store/chaos/requirements.ts");
  const missing = missingForChaos();
  if (missing.length > 0) exitWithError(`slow links and disks need ${missing.join(", ")}`);
  process.exit(await runInNamespaces([...process.argv.slice(1), "--no-build"]));
}
const kinds = selectedStoreKinds();
const dataDir = flags["data-dir"] ?? tmpdir();
mkdirSync(dataDir, { recursive: true });
const folder = mkdtempSync(`${dataDir}/sagong-bench-`);
const bench = new Bench(flags, kinds, folder);
// Remove all processes and the folder, however the program ends. This includes the case that the
// reader of its output exits first.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.once(signal, cleanUpAndExit);
}
process.once("disconnect", cleanUpAndExit);
process.channel?.unref();
process.stdout.on("error", cleanUpAndExit);
process.stderr.on("error", cleanUpAndExit);
try {
  const date = flags.date ?? new Date().toISOString().slice(0, 10);
  const machine = machineFacts({ date, folder, etcd: flags.etcd });
  await bench.run(loads);
  const { rounds, seconds, warmUp, valueBytes, keys } = flags;
  show({
    machine,
    options: { rounds, seconds, warmUp, valueBytes, keys },
    rows: summarize(bench.results, loads),
    generators: compareGenerators(bench.results),
    failures: bench.failures,
    runs: bench.results,
  });
  if (bench.failures.length > 0) process.exitCode = 1;
} catch (error) {
  // After an interrupt, errors of the stopped processes are expected.
  if (!bench.isEnding) throw error;
} finally {
  await cleanUp();
}

/** @param {import("./store/report.mjs").Record} record */
function show(record) {
  console.log(`\n${reportText(record)}`);
  if (flags.json !== undefined) writeFileSync(flags.json, recordText(record));
  if (flags.chart !== undefined) writeFileSync(flags.chart, chartSvg(record.rows, record.machine));
}

function readFlagsOrExit() {
  try {
    const read = readFlags(process.argv.slice(2));
    if (read !== "help") return read;
    console.log(HELP);
    process.exit(0);
  } catch (error) {
    return exitWithError(`${error instanceof Error ? error.message : String(error)} (see --help)`);
  }
}

function chooseLoadsOrExit() {
  try {
    return chooseLoads(ALL_LOADS, flags);
  } catch (error) {
    return exitWithError(error instanceof Error ? error.message : String(error));
  }
}

function selectedStoreKinds() {
  /** @type {import("./shared/clusters.mjs").Kind[]} */
  const all = flags.product === undefined ? ["sagong", "etcd"] : [flags.product];
  if (flags.before !== undefined) all.push("before");
  if (!all.includes("etcd") || isOnPath(flags.etcd)) return all;
  if (flags.etcd !== "etcd") exitWithError(`--etcd ${flags.etcd}: expected an etcd program`);
  if (flags.product === "etcd")
    exitWithError("etcd is not on the PATH: `npm run tools` installs it");
  console.error("etcd is not on the PATH (`npm run tools`): measuring ours alone");
  return all.filter((kind) => kind !== "etcd");
}

/** @param {string} why @returns {never} */
function exitWithError(why) {
  console.error(`bench store: ${why}`);
  process.exit(2);
}

function cleanUpAndExit() {
  void cleanUp().then(() => process.exit(1));
}

async function cleanUp() {
  await bench.end();
  rmSync(folder, { recursive: true, force: true });
}
