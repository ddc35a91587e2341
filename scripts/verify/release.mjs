// @ts-check
/** `npm run verify -- release`: runs the checks of a release on one commit, and prints a table. */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { formatPage, table, withSections } from "../generate/docs/markdown.mjs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { root } from "../lib/prepare.mjs";
import { cloneCommit, readCleanCommit } from "./release/checkout.mjs";
import {
  chartFiles,
  figureSections,
  PAGES_WITH_FIGURES,
  SUMMARY_GROUPS,
} from "./release/figure-sections.mjs";
import { runStep } from "./release/run-step.mjs";
import { INPUTS, STEPS } from "./release/steps.mjs";
import { SUMMARIES } from "./release/summaries.mjs";

const HELP = `npm run verify -- release [flags]

  Runs each step in a fresh clone of HEAD, and prints a table of the results. The figures of the
  steps that pass replace those in the docs. Most steps need Linux, root and \`npm run tools\`.

  --list                 list the steps with their expected minutes and commands
  --only STEP,…          run only these steps
  --e2e FILE             Kubernetes' e2e.test
  --images DIR           the images of its tests; a missing folder is filled
  --etcd FILE            the etcd to compare with; its folder also needs etcdctl and benchmark
  --kube-apiserver FILE  the kube-apiserver to compare with; its folder also needs
                         kube-controller-manager and kube-scheduler

  Exit code: 0 all chosen steps have passed; 1 a step has not; 2 the run could not start or continue.`;

const VERSION_TIMEOUT_MS = 30_000;

const { flags } = readCommandLine(HELP, {
  list: { type: "boolean" },
  only: { type: "list" },
  e2e: { type: "string" },
  images: { type: "string" },
  etcd: { type: "string" },
  "kube-apiserver": { type: "string" },
});
const names = STEPS.map(({ name }) => name);
const only = flags.only?.flatMap((list) => list.split(","));
const unknown = only?.find((name) => !names.includes(name));
if (unknown !== undefined)
  exitWithUsageError(`--only=${unknown}: expected one of ${names.join(", ")}`);
const steps = STEPS.filter(({ name }) => only?.includes(name) ?? true);
try {
  if (flags.list) listSteps();
  else await runSteps();
} catch (error) {
  console.error(`release: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 2;
}

function listSteps() {
  for (const { name, checks, minutes, command } of steps)
    console.log(`${name.padEnd(18)}${checks}\n${`${minutes} min`.padStart(16)}  ${command}`);
  console.log(`\nAbout ${steps.reduce((sum, { minutes }) => sum + minutes, 0)} min on two cores`);
}

async function runSteps() {
  const inputs = INPUTS.map(readInput);
  const commit = readCleanCommit(root);
  const logs = mkdtempSync(join(tmpdir(), "sagong-release-"));
  chmodSync(logs, 0o755); // Some tests run the clone as another user.
  const clone = join(logs, "sagong");
  const stopping = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stopping.abort());
  console.log(`Commit ${commit}; logs in ${logs}/STEP/output.log`);
  const rows = [];
  const passedFigures = new Map();
  try {
    cloneCommit(root, commit, clone);
    for (const step of steps) {
      console.log(`${step.name}: about ${step.minutes} min …`);
      const result = await runStep(step, { clone, logs, inputs, signal: stopping.signal });
      const { status, seconds = 0, figures, reason = "" } = result;
      console.log(`${step.name}: ${status}${reason && ` (${reason})`}`);
      const hasPassed = status === "passed";
      const summary = hasPassed && step.summary ? SUMMARIES[step.summary](figures) : reason;
      rows.push([step.name, status, (seconds / 60).toFixed(1), summary]);
      if (!hasPassed) process.exitCode = 1;
      else if (figures) passedFigures.set(step.name, figures);
      if (status === "interrupted") break;
    }
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
  const results = await formatPage(table(["step", "status", "minutes:", "result"], rows));
  console.log(`\nCommit ${commit} on Node ${process.versions.node}\n\n${results}`);
  await writeFigures(passedFigures, commit);
}

/** @param {ReadonlyMap<string, unknown>} figures by step @param {string} commit */
async function writeFigures(figures, commit) {
  const sections = figureSections(figures, commit);
  for (const path of PAGES_WITH_FIGURES) {
    const page = withSections(readFileSync(join(root, path), "utf8"), sections);
    writeFileSync(join(root, path), await formatPage(page));
  }
  const groups = JSON.parse(readFileSync(join(root, SUMMARY_GROUPS), "utf8"));
  for (const [path, chart] of chartFiles(figures, groups)) writeFileSync(join(root, path), chart);
}

/** Exits if a given program does not run. @param {(typeof INPUTS)[number]} input */
function readInput(input) {
  const given = flags[input.flag];
  if (given === undefined) return input;
  const path = resolve(given);
  if (input.flag === "images") return { ...input, path };
  const { stdout } = spawnSync(path, ["--version"], {
    encoding: "utf8",
    timeout: VERSION_TIMEOUT_MS,
  });
  if (!/\d+\.\d+\.\d+/.test(stdout ?? ""))
    exitWithUsageError(
      `--${input.flag}=${given}: expected the path of a program that answers --version`,
    );
  return { ...input, path };
}
