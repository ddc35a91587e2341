// @ts-check
/**
 * `npm run verify -- soak`: runs a cluster under everyday work for hours, and checks that nothing grows
 * without a bound: memory, open files, processes, and files on disk.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { supervisedSpawnOptions } from "../bench/shared/clusters.mjs";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";
import { checkBounds } from "./soak/bounds.mjs";
import { churn } from "./soak/churn.mjs";
import { measure, headroomOf } from "./soak/measure.mjs";

const HELP = `npm run verify -- soak [flags] [-- flags of sagong start]

  Runs a cluster under everyday work: rollouts, scaling, settings, jobs, namespaces, custom
  resources, watches and reads. Samples memory, open files, processes and files on disk each
  minute. The first part of the run sets a bound for each of them. Needs Linux.

  --minutes N      duration (default 120)
  --learn N        minutes that set the bounds (default: half of the duration, at most 60)
  --port-offset N  number to add to every port of the cluster (default 0)
  --json FILE      write all samples to FILE, also during the run
  --keep           keep the cluster's folder and log

Exit code: 0 nothing has grown; 1 something has grown above its bound, or the cluster refused more
than one action in 1,000; 2 the run could not start.

Examples:
  npm run verify -- soak --minutes 30
  npm run verify -- soak --json soak.json -- --single`;

const START_LIMIT_MS = 120_000;
const POLL_MS = 250;
const SAMPLE_EVERY_MS = 60_000;
const MINUTE_MS = 60_000;
/**
 * The length of the API server's history. It is short, so that disk usage levels off during the
 * learning phase.
 */
const HISTORY = "5m";
const REFUSED_SHARE_MAX = 0.001;
const FAILURES_SHOWN_MAX = 20;

const { flags, words: clusterFlags } = readCommandLine(
  HELP,
  {
    minutes: { type: "number", default: 120 },
    learn: { type: "number" },
    "port-offset": { type: "whole", default: 0, min: 0 },
    json: { type: "string" },
    keep: { type: "boolean" },
  },
  { mayHaveWords: true },
);
const { minutes } = flags;
const learnMinutes = flags.learn ?? Math.min(60, minutes / 2);
if (learnMinutes >= minutes)
  fail(`--learn=${learnMinutes}: expected less than --minutes=${minutes}`);
if (process.platform !== "linux") fail("soak needs Linux, which reports the memory of processes");
prepare();
// Imported after the build, which creates this module.
const { connectCluster } = await import("../../packages/orchestrator/dist/client/index.js");

const folder = mkdtempSync(join(tmpdir(), "sagong-soak-"));
const dataDir = join(folder, "data");
const log = join(folder, "log");
/** @type {import("./soak/bounds.mjs").Sample[]} */
const samples = [];
/** Number of failures by text. @type {Map<string, number>} */
const failures = new Map();

const child = start();
try {
  await waitUntilReady();
  const done = await run(child.pid ?? 0);
  report(done);
} finally {
  child.kill("SIGTERM");
  if (child.exitCode === null) await once(child, "exit");
  if (flags.keep || process.exitCode) console.log(`Data and logs: ${folder}`);
  else rmSync(folder, { recursive: true, force: true });
}

function start() {
  const output = openSync(log, "a");
  const program = `${root}packages/cli/bin/sagong.mjs`;
  const words = ["start", `--data-dir=${dataDir}`, `--port-offset=${flags["port-offset"]}`];
  words.push(`--history=${HISTORY}`, ...clusterFlags);
  const started = spawn(process.execPath, [program, ...words], supervisedSpawnOptions(output));
  closeSync(output);
  return started;
}

async function waitUntilReady() {
  const end = performance.now() + START_LIMIT_MS;
  while (!readFileSync(log, "utf8").includes("KUBECONFIG")) {
    if (child.exitCode !== null || performance.now() > end) {
      fail(`The cluster did not start:\n${readFileSync(log, "utf8")}`);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** @param {number} pid @returns {Promise<number>} number of finished actions */
async function run(pid) {
  const cluster = connectCluster({ kubeconfig: join(dataDir, "kubeconfig") });
  const ending = new AbortController();
  const begunMs = performance.now();
  const sample = () => {
    const minute = (performance.now() - begunMs) / MINUTE_MS;
    const values = measure(pid, dataDir);
    samples.push({ minute, values });
    if (flags.json) writeFileSync(flags.json, `${JSON.stringify(samples)}\n`);
    const memory = sumOf(values, "memory MiB").toFixed(0);
    const disk = sumOf(values, "on disk MiB").toFixed(0);
    console.log(
      `${minute.toFixed(0).padStart(4)} min   memory ${memory} MiB   disk ${disk} MiB   ` +
        `open files ${sumOf(values, "open files")}   failures ${sum(failures.values())}`,
    );
  };
  const sampling = setInterval(sample, SAMPLE_EVERY_MS);
  const timer = setTimeout(() => ending.abort(), minutes * MINUTE_MS);
  child.once("exit", () => ending.abort());
  process.once("SIGINT", () => ending.abort());
  try {
    const { signal } = ending;
    const onFailure = (/** @type {string} */ action, /** @type {unknown} */ error) => {
      const text = `${action}: ${error instanceof Error ? error.message : String(error)}`;
      failures.set(text, (failures.get(text) ?? 0) + 1);
    };
    return await churn(cluster, { signal, onFailure });
  } finally {
    clearInterval(sampling);
    clearTimeout(timer);
    await cluster.close();
  }
}

/** @param {number} done number of finished actions */
function report(done) {
  const verdicts = checkBounds(samples, { learnMinutes, room: headroomOf });
  console.log(
    `\n${"".padEnd(36)}${["learned", "bound", "end"].map((word) => word.padStart(9)).join("")}`,
  );
  for (const { name, learned, bound, end, hasGrown } of verdicts) {
    const figures = [learned, bound, end].map((value) => value.toFixed(1).padStart(9)).join("");
    console.log(`${name.padEnd(36)}${figures}${hasGrown ? "   has grown" : ""}`);
  }
  if (verdicts.length === 0) console.log("The run was too short to judge.");
  const refused = sum(failures.values());
  console.log(`\n${done} actions, ${refused} failed`);
  for (const [text, count] of [...failures].slice(0, FAILURES_SHOWN_MAX)) {
    console.log(`  ${count} × ${text}`);
  }
  if (child.exitCode !== null) console.error(`The cluster ended with exit code ${child.exitCode}`);
  const isFaulty = refused > done * REFUSED_SHARE_MAX || child.exitCode !== null;
  if (isFaulty || verdicts.some(({ hasGrown }) => hasGrown)) process.exitCode = 1;
}

/** @param {Readonly<Record<string, number>>} values @param {string} unit */
function sumOf(values, unit) {
  const matching = Object.entries(values).filter(([name]) => name.endsWith(unit));
  return sum(matching.map(([, value]) => value));
}

/** @param {Iterable<number>} values */
function sum(values) {
  return [...values].reduce((a, b) => a + b, 0);
}

/** @param {string} text @returns {never} */
function fail(text) {
  console.error(text);
  process.exit(2);
}
