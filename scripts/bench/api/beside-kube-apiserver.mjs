// @ts-check
/**
 * Compares two setups: a whole cluster of `sagong start`, and a real kube-apiserver on three etcd
 * members without other components. They run one at a time, in alternation.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { exitWithUsageError } from "../../lib/command-line.mjs";
import { machineFacts } from "../shared/machine.mjs";
import { median } from "../shared/statistics.mjs";
import { measureTarget } from "./measure-target.mjs";
import { startKubeApiServer, startSagong } from "./start-targets.mjs";

/**
 * @typedef {object} Options
 * @property {string} binary path of a kube-apiserver
 * @property {string} etcd path of the etcd below it
 * @property {string} node path of the Node.js that runs Sagong
 * @property {number} rounds
 * @property {number} pods number of pods in each measurement
 * @property {number} warmUp number of pods between the first measurement and the second
 * @property {string | undefined} json file for the record
 * @property {string | undefined} before another checkout to measure, with a current bundle
 *
 * @typedef {import("./measure-target.mjs").TargetResult} TargetResult
 * @typedef {{ sagong: TargetResult, peer: TargetResult, others?: Record<string, TargetResult> }} Run
 * @typedef {ReturnType<typeof recordOf>} ApiRecord
 */

/** @param {Options} options */
export async function compareWithKubeApiServer(options) {
  if (!existsSync(options.node))
    exitWithUsageError(`--node ${options.node}: expected a file; npm run tools installs Node 26`);
  if (options.before !== undefined && !runsBundle(options.before))
    exitWithUsageError(
      `--before ${options.before}: expected a bundle that is newer than the build; run there: node scripts/build/write-program.mjs node_modules/.cache/sagong`,
    );
  /** @type {Run[]} */
  const runs = [];
  for (let round = 1; round <= options.rounds; round++) {
    const sagong = await startAndMeasure(startSagong, options);
    const peer = await startAndMeasure(startKubeApiServer, options);
    /** @type {Record<string, TargetResult>} */
    const others = {};
    if (options.before !== undefined) {
      const setup = { node: options.node, checkout: options.before };
      others["before"] = await startAndMeasure((_, folder) => startSagong(setup, folder), options);
    }
    runs.push({ sagong, peer, others });
    printRuns(`round ${round}`, runs.slice(-1));
  }
  const record = recordOf(runs, options);
  printRuns("median", runs);
  if (options.json !== undefined)
    writeFileSync(options.json, `${JSON.stringify(record, undefined, 2)}\n`);
}

/** @param {string} checkout */
function runsBundle(checkout) {
  const timeOf = (/** @type {string} */ file) =>
    statSync(`${checkout}/node_modules/.cache/${file}`, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  // A checkout of 0.3.0 runs its compiled packages if they are newer.
  return timeOf("sagong/program.js") > timeOf("sagong-build");
}

/**
 * @param {(options: Options, folder: string) => Promise<import("./start-targets.mjs").Target>} start
 * @param {Options} options
 */
async function startAndMeasure(start, options) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-creates-`);
  const target = await start(options, folder);
  try {
    return await measureTarget(target, options);
  } finally {
    await target.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {string} title @param {readonly Run[]} runs */
function printRuns(title, runs) {
  printFigures(`${title}  Sagong`, summaryOf(runs));
  for (const name of Object.keys(runs[0]?.others ?? {})) {
    const own = runs.flatMap(({ peer, others }) =>
      others?.[name] ? { sagong: others[name], peer } : [],
    );
    printFigures(`${title}  Sagong (${name})`, summaryOf(own));
  }
}

/** @param {string} title @param {ReturnType<typeof summaryOf>} summary */
function printFigures(title, { rows, memoryMiB }) {
  const text = (/** @type {ReturnType<typeof compare>} */ one, /** @type {string} */ unit) =>
    `${one.sagong.toFixed(0)} : ${one.peer.toFixed(0)} ${unit} (${one.ratio.toFixed(2)} ×)`;
  console.log(`${title} : kube-apiserver`);
  for (const { load, perSecond, cpuMicros, threadMicros } of rows) {
    const cpu = `${text(cpuMicros, "µs CPU")}, busiest thread ${text(threadMicros, "µs")}`;
    console.log(`  ${load.padEnd(32)} ${text(perSecond, "per s")}, ${cpu}`);
  }
  console.log(`  ${"memory of all processes".padEnd(32)} ${text(memoryMiB, "MiB")}`);
}

/** @param {readonly Run[]} runs @param {Options} options */
function recordOf(runs, { binary, etcd, node, rounds, pods, warmUp }) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-machine-`);
  const facts = machineFacts({ date: new Date().toISOString().slice(0, 10), folder, etcd });
  rmSync(folder, { recursive: true });
  const machine = { ...facts, node: versionOf(node) };
  const peer = `kube-apiserver ${versionOf(binary)} on etcd ${machine.etcd}`;
  return { machine, peer, rounds, pods: 2 * pods + warmUp, ...summaryOf(runs), runs };
}

/** @param {string} program */
function versionOf(program) {
  return execFileSync(program, ["--version"], { encoding: "utf8" }).replace(/^\D+/, "").trim();
}

/** @param {readonly Run[]} runs */
function summaryOf(runs) {
  const rows = Object.keys(runs[0]?.sagong.loads ?? {}).map((load) => ({
    load,
    perSecond: compare(runs, ({ loads }) => Number(loads[load]?.perSecond)),
    cpuMicros: compare(runs, ({ loads }) => sumOf(loads[load]?.cpuMicros ?? {})),
    threadMicros: compare(runs, ({ loads }) => Number(loads[load]?.threadMicros)),
    clientCores: compare(runs, ({ loads }) => Number(loads[load]?.clientCores)),
  }));
  return { rows, memoryMiB: compare(runs, ({ memoryMiB }) => sumOf(memoryMiB)) };
}

/**
 * The medians of a figure, and the median of its ratios in each round.
 * @param {readonly Run[]} runs
 * @param {(result: TargetResult) => number} read
 */
function compare(runs, read) {
  return {
    sagong: median(runs.map(({ sagong }) => read(sagong))),
    peer: median(runs.map(({ peer }) => read(peer))),
    ratio: median(runs.map(({ sagong, peer }) => read(sagong) / read(peer))),
  };
}

/** @param {Record<string, number>} byProcess */
function sumOf(byProcess) {
  return Object.values(byProcess).reduce((sum, value) => sum + value, 0);
}
