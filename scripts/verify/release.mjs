// @ts-check
/** `npm run verify -- release`: runs all the evidence for a release on one commit, and writes one record. */
import { spawnSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { root } from "../lib/prepare.mjs";
import { cloneCommit, describeMismatch, openRecord } from "./release/checkout.mjs";
import { findAttempt, readRecord, RECORD_PATH, saveAttempt } from "./release/record.mjs";
import { runStep } from "./release/run-step.mjs";
import { INPUTS, STEPS } from "./release/steps.mjs";

const HELP = `npm run verify -- release [flags]

  Runs each step that has not passed yet, in a fresh clone of one commit, and adds its result to
  ${RECORD_PATH}. Most steps need Linux, root and \`npm run tools\`.

  --list                 list the steps with their status, expected minutes and command
  --only STEP,…          run these steps, even if they have passed
  --new                  discard the record if it is of another commit than HEAD
  --e2e FILE             Kubernetes' e2e.test
  --images DIR           the images of its tests; a missing folder is filled
  --etcd FILE            the etcd to compare with
  --kube-apiserver FILE  the kube-apiserver to compare with

  Exit code: 0 all chosen steps have passed; 1 a step has not; 2 the run could not start or continue.`;

const VERSION_TIMEOUT_MS = 30_000;

const { flags } = readCommandLine(HELP, {
  list: { type: "boolean" },
  only: { type: "list" },
  new: { type: "boolean" },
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
  const record = readRecord(root);
  for (const { name, minutes, command } of STEPS) {
    if (only && !only.includes(name)) continue;
    const status = findAttempt(record, name)?.status ?? "did not run";
    console.log(
      `${name.padEnd(18)}${status.padEnd(16)}${`${minutes}`.padStart(3)} min  ${command}`,
    );
  }
  const minutes = selectSteps(record).reduce((sum, step) => sum + step.minutes, 0);
  console.log(`\nLeft to run: about ${minutes} min on two cores`);
  if (record) console.log(describeMismatch(root, record.commit) ?? `Commit ${record.commit}`);
}

async function runSteps() {
  const inputs = INPUTS.map(readInput);
  const { commit } = await openRecord(root, { isNew: flags.new });
  const steps = selectSteps(readRecord(root));
  if (steps.length === 0) return console.log(`All steps have passed on commit ${commit}`);
  const logs = mkdtempSync(join(tmpdir(), "sagong-release-"));
  chmodSync(logs, 0o755); // Some tests run the clone as another user.
  const clone = join(logs, "sagong");
  const stopping = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stopping.abort());
  console.log(`Commit ${commit}; logs in ${logs}/STEP/output.log`);
  try {
    cloneCommit(root, commit, clone);
    for (const step of steps) {
      console.log(`${step.name}: about ${step.minutes} min …`);
      const { status, reason, seconds } = await runStep(step, {
        clone,
        logs,
        inputs,
        signal: stopping.signal,
        save: (attempt) => saveAttempt(root, commit, attempt),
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

/** @param {import("./release/record.mjs").ReleaseRecord | undefined} record */
function selectSteps(record) {
  return STEPS.filter(
    ({ name }) => only?.includes(name) ?? findAttempt(record, name)?.status !== "passed",
  );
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
