// @ts-check
/** `npm run verify -- release`: runs all the evidence for a release, and writes one record. */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { root } from "../lib/prepare.mjs";
import { cloneCommit, findStaleReason, readCleanCommit } from "./release/checkout.mjs";
import { findAttempt, readRecord, RECORD_PATH, saveAttempt } from "./release/record.mjs";
import { runStep } from "./release/run-step.mjs";
import { INPUTS, STEPS } from "./release/steps.mjs";

const HELP = `npm run verify -- release [flags]

  Runs each step that has not passed or is stale, in a fresh clone of HEAD, and adds its result to
  ${RECORD_PATH}. A step is stale if a file that it exercises has changed since its commit.
  Most steps need Linux, root and \`npm run tools\`.

  --list                 list the steps with their status, commit, expected minutes and command
  --only STEP,…          run these steps, even if they have passed
  --e2e FILE             Kubernetes' e2e.test
  --images DIR           the images of its tests; a missing folder is filled
  --etcd FILE            the etcd to compare with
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
try {
  if (flags.list) listSteps();
  else await runSteps();
} catch (error) {
  console.error(`release: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 2;
}

function listSteps() {
  const states = readStates();
  for (const { step, attempt, staleReason } of states) {
    const status = attempt ? `${attempt.status} on ${attempt.commit.slice(0, 9)}` : "did not run";
    console.log(`${step.name.padEnd(18)}${status}${staleReason ? `, stale: ${staleReason}` : ""}`);
    console.log(`${`${step.minutes} min`.padStart(16)}  ${step.command}`);
  }
  const minutes = states.filter(isDue).reduce((sum, { step }) => sum + step.minutes, 0);
  console.log(`\nLeft to run: about ${minutes} min on two cores`);
}

async function runSteps() {
  const inputs = INPUTS.map(readInput);
  const commit = readCleanCommit(root);
  const steps = readStates().filter(isDue);
  if (steps.length === 0) return console.log("All steps have passed, and none is stale");
  const logs = mkdtempSync(join(tmpdir(), "sagong-release-"));
  chmodSync(logs, 0o755); // Some tests run the clone as another user.
  const clone = join(logs, "sagong");
  const stopping = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stopping.abort());
  console.log(`Commit ${commit}; logs in ${logs}/STEP/output.log`);
  try {
    cloneCommit(root, commit, clone);
    for (const { step, stale } of steps) {
      console.log(`${step.name}: about ${step.minutes} min …`);
      const { status, reason, seconds } = await runStep(step, {
        clone,
        commit,
        logs,
        inputs,
        signal: stopping.signal,
        save: (attempt) => saveAttempt(root, attempt, stale),
      });
      console.log(`${step.name}: ${status} (${reason ?? `${seconds} s`})`);
      if (status !== "passed") process.exitCode = 1;
      if (status === "unfinished") break;
    }
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
  console.log(`Wrote ${RECORD_PATH}. To update the docs, run npm run generate`);
}

/** Returns each chosen step with the attempt that counts, and its stale attempts. */
function readStates() {
  const record = readRecord(root);
  return STEPS.filter(({ name }) => only?.includes(name) ?? true).map((step) => {
    const attempts = record?.attempts.filter((one) => one.step === step.name) ?? [];
    const reasons = new Map(attempts.map((one) => [one, findStaleReason(root, step, one)]));
    const attempt = findAttempt(record, step.name);
    const stale = attempts.filter((one) => reasons.get(one) !== undefined);
    return { step, attempt, stale, staleReason: attempt && reasons.get(attempt) };
  });
}

/** @param {ReturnType<typeof readStates>[number]} state */
function isDue({ attempt, staleReason }) {
  return only !== undefined || attempt?.status !== "passed" || staleReason !== undefined;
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
  const version = /\d+\.\d+\.\d+/.exec(stdout ?? "")?.[0];
  if (version === undefined)
    exitWithUsageError(
      `--${input.flag}=${given}: expected the path of a program that answers --version`,
    );
  return { ...input, path, version };
}
