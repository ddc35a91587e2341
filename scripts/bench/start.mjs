// @ts-check
/**
 * `npm run bench -- start`: the time from nothing to a ready cluster and to its first Running pod, and
 * the cost of each process when the cluster has been idle for a while. Every way to run a cluster
 * is measured in several rounds. The times are medians. The first start after a build has a line of
 * its own, because it also compiles the program for the next ones.
 */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { median } from "./shared/statistics.mjs";
import { sum } from "./start/process-usage.mjs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";

const HELP = `npm run bench -- start [flags]

  --only KIND,…    library (startCluster()), processes (sagong start), single (default: all)
  --before DIR     also start the release in DIR, in turns, such as .tools/released/63f924d5c
  --rounds N       number of starts of each kind (default 3)
  --idle N         seconds without work before the memory is measured, in the last round (default 30)
  --sample N       seconds after that in which CPU time, wake-ups and writes are counted (default 30)
  --port-offset N  number to add to every port (default 3000)
  --json FILE      write the main figures of each kind to FILE
  --no-build       use the existing build`;

const MEBIBYTE = 1024 * 1024;
const KINDS = ["library", "processes", "single"];
const FIGURES = /** @type {const} */ (["memoryMiB", "cpuMs", "wakeUps", "writtenKiB"]);

const { flags } = readCommandLine(HELP, {
  only: { type: "string", default: KINDS.join(",") },
  before: { type: "string" },
  rounds: { type: "whole", default: 3 },
  idle: { type: "whole", default: 30, min: 0 },
  sample: { type: "whole", default: 30 },
  "port-offset": { type: "whole", default: 3_000, min: 0 },
  json: { type: "string" },
  "no-build": { type: "boolean" },
});
const kinds = flags.only.split(",");
if (!kinds.every((kind) => KINDS.includes(kind)))
  exitWithUsageError(`--only=${flags.only}: expected some of ${KINDS.join(", ")}`);
if (flags.before !== undefined && !existsSync(`${flags.before}/dist/program.js`))
  exitWithUsageError(`--before=${flags.before}: expected a folder with dist/program.js`);
if (!flags["no-build"]) {
  prepare();
  run(["scripts/build/bundle.mjs"]); // Builds the package as programs import it.
}
// Imported after the installation, which links the packages.
const { measureStart } = await import("./start/measure-start.mjs");
/** @typedef {Awaited<ReturnType<typeof measureStart>>} Start */

const clusters = [];
if (kinds.includes("library")) clusters.push(measureLibrary());
if (kinds.includes("processes")) clusters.push(await measureCommand([]));
if (kinds.includes("single")) clusters.push(await measureCommand(["--single"]));
writeJson(flags.json, clusters);

function measureLibrary() {
  const objects = Array.from({ length: flags.rounds }, () =>
    JSON.parse(run(["scripts/bench/start/start-cluster.mjs"])),
  );
  const ofObjects = (/** @type {string} */ name) => median(objects.map((object) => object[name]));
  console.log("\nstartCluster() in a test, each in a fresh process");
  printRow("ready, with the import of the module", ofObjects("readyMs"));
  printRow("of that, the import", ofObjects("importMs"));
  printRow("first Running pod", ofObjects("runningMs"));
  printRow("a second cluster beside it", ofObjects("secondMs"));
  printRow("both stopped", ofObjects("stopMs"));
  printRow("memory of the test's process", ofObjects("memoryBytes") / MEBIBYTE, "MiB");
  printRow("more for the second cluster", ofObjects("secondBytes") / MEBIBYTE, "MiB");
  const resets = JSON.parse(run(["--expose-gc", "scripts/bench/start/reset-cluster.mjs"]));
  printRow("reset() after 100 changed objects", resets.resetMs);
  printRow("the first reset()", resets.firstMs);
  for (const [at, bytes] of resets.memory.entries())
    printRow(`live memory after ${(at + 1) * 100} resets`, bytes / MEBIBYTE, "MiB");
  return {
    name: "startCluster()",
    readyMs: ofObjects("readyMs"),
    runningMs: ofObjects("runningMs"),
    memoryMiB: ofObjects("memoryBytes") / MEBIBYTE,
  };
}

/** @param {readonly string[]} own the flags of this kind */
async function measureCommand(own) {
  const name = ["sagong start", ...own].join(" ");
  const args = [`--port-offset=${flags["port-offset"]}`, "--network=host", ...own];
  const idleTimes = { idleMs: flags.idle * 1_000, sampleMs: flags.sample * 1_000 };
  const builds = flags.before === undefined ? [root] : [root, resolve(flags.before)];
  /** @type {Start[][]} */
  const starts = builds.map(() => []);
  for (let round = 0; round <= flags.rounds; round++) {
    for (const [at, build] of builds.entries()) {
      const start = await measureStart(build, args, round === flags.rounds ? idleTimes : undefined);
      starts[at]?.push(start);
      console.error(`round ${round}, ${build}: ready after ${start.readyMs.toFixed(0)} ms`);
    }
  }
  const [ours = [], theirs] = starts;
  const figures = summarize(name, ours);
  if (!theirs) return { name, ...figures };
  const before = summarize(`${name}, before`, theirs);
  console.log(`\n${name}, divided by before`);
  for (const figure of /** @type {const} */ (["readyMs", "readyCpuMs", ...FIGURES]))
    console.log(
      `  ${figure.padEnd(38)} ${(figures[figure] / before[figure]).toFixed(2).padStart(6)}`,
    );
  return { name, ...figures, before };
}

/** Prints the figures of one build, and returns them. @param {string} title @param {Start[]} starts */
function summarize(title, [first, ...starts]) {
  const middle = (/** @type {Exclude<keyof Start, "idle">} */ figure) =>
    median(starts.map((start) => start[figure]));
  console.log(`\n${title}`);
  printRow("first answer of the API server", middle("answerMs"));
  printRow("ready, first start after a build", first?.readyMs ?? Number.NaN);
  printRow("ready", middle("readyMs"));
  printRow("CPU time of all processes until then", middle("readyCpuMs"));
  printRow("first Running pod", middle("runningMs"));
  const processes = starts.at(-1)?.idle ?? {};
  const total = (/** @type {(typeof FIGURES)[number]} */ figure) =>
    sum(Object.values(processes).map((usage) => usage[figure]));
  const all = {
    memoryMiB: total("memoryMiB"),
    cpuMs: total("cpuMs"),
    wakeUps: total("wakeUps"),
    writtenKiB: total("writtenKiB"),
  };
  printColumns("idle", ["memory, MiB", "CPU, ms/min", "wake-ups/min", "written, KiB/min"]);
  for (const [name, usage] of Object.entries({ ...processes, "all processes": all }))
    printColumns(
      name,
      FIGURES.map((figure) => usage[figure].toFixed(0)),
    );
  return {
    readyMs: middle("readyMs"),
    readyCpuMs: middle("readyCpuMs"),
    runningMs: middle("runningMs"),
    ...all,
    processes,
  };
}

/** @param {string} name @param {number} value */
function printRow(name, value, unit = "ms") {
  console.log(`  ${name.padEnd(38)} ${value.toFixed(0).padStart(6)} ${unit}`);
}

/** @param {string} name @param {readonly string[]} cells */
function printColumns(name, cells) {
  console.log(`  ${name.padEnd(20)}${cells.map((cell) => cell.padStart(18)).join("")}`);
}

/**
 * Runs a program of this repository and returns its output.
 * @param {readonly string[]} args
 */
function run(args) {
  /** @type {import("node:child_process").StdioOptions} */
  const stdio = ["ignore", "pipe", "inherit"];
  return execFileSync(process.execPath, args, { cwd: root, encoding: "utf8", stdio });
}
