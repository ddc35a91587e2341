// @ts-check
/** The record of a release: the attempts at each step with their commits, oldest first. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { writeJson } from "../../lib/write-json.mjs";

/**
 * @typedef {object} Attempt
 * @property {string} step
 * @property {string} commit
 * @property {string} startedAt
 * @property {"passed" | "failed" | "unfinished" | "lacks a program"} status
 * @property {string} command
 * @property {string} machine
 * @property {Record<string, string>} [programs] versions of outside programs, by flag
 * @property {number} [seconds]
 * @property {string} [reason] for a status other than `passed`
 * @property {string[]} [lastLines] of the output, unless the step has passed
 * @property {any} [figures] the command's JSON
 */
/** @typedef {{ attempts: readonly Attempt[] }} ReleaseRecord */

export const RECORD_PATH = "docs/release-record.json";
const LOCK_TRIES_MAX = 200;
const LOCK_WAIT_MS = 50;

/** @param {string} root @returns {ReleaseRecord | undefined} */
export function readRecord(root) {
  const path = join(root, RECORD_PATH);
  if (!existsSync(path)) return undefined;
  try {
    return JSON.parse(readFileSync(path, "utf8"));
  } catch (cause) {
    throw new Error(`Cannot read ${RECORD_PATH}: ${String(cause)}`, { cause });
  }
}

/**
 * Returns the attempt that counts: the last one with a result, or else the last one.
 * @param {ReleaseRecord | undefined} record @param {string} step
 */
export function findAttempt(record, step) {
  const attempts = record?.attempts.filter((one) => one.step === step) ?? [];
  return attempts.findLast(hasResult) ?? attempts.at(-1);
}

/**
 * Adds an attempt, or replaces its earlier state. Also drops the step's note of a missing program.
 * The step's stale attempts stay until the new one has a result.
 * @param {string} root @param {Attempt} attempt @param {readonly Attempt[]} stale
 */
export async function saveAttempt(root, attempt, stale = []) {
  const replaced = hasResult(attempt) ? [attempt, ...stale] : [attempt];
  /** @param {Attempt} old */
  const isReplaced = ({ step, startedAt, status }) =>
    step === attempt.step &&
    (status === "lacks a program" || replaced.some((one) => one.startedAt === startedAt));
  await updateRecord(root, (record) => {
    const kept = record?.attempts.filter((one) => !isReplaced(one)) ?? [];
    return { attempts: [...kept, attempt] };
  });
}

/** @param {Attempt} attempt */
function hasResult({ status }) {
  return status === "passed" || status === "failed";
}

/**
 * Changes the record while other processes wait. As in git, the lock file becomes the new file.
 * @param {string} root @param {(record: ReleaseRecord | undefined) => ReleaseRecord} change
 */
async function updateRecord(root, change) {
  const lock = join(root, `${RECORD_PATH}.lock`);
  await createLock(lock);
  try {
    writeJson(lock, change(readRecord(root)));
    renameSync(lock, join(root, RECORD_PATH));
  } catch (error) {
    rmSync(lock);
    throw error;
  }
}

/** @param {string} path */
async function createLock(path) {
  for (let tries = 0; tries < LOCK_TRIES_MAX; tries++) {
    try {
      return writeFileSync(path, "", { flag: "wx" });
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== "EEXIST") throw error;
      await setTimeout(LOCK_WAIT_MS);
    }
  }
  throw new Error(`${path} exists. If no other run writes the record, delete it`);
}
