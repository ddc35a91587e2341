// @ts-check
/** The record of a release: every attempt at a step on one commit, oldest first. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { writeJson } from "../../lib/write-json.mjs";

/**
 * @typedef {object} Attempt
 * @property {string} step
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
/** @typedef {{ version: string, commit: string, attempts: readonly Attempt[] }} ReleaseRecord */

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
  return (
    attempts.findLast(({ status }) => status === "passed" || status === "failed") ?? attempts.at(-1)
  );
}

/**
 * Adds an attempt, or replaces its earlier state. Also drops the step's note of a missing program.
 * @param {string} root @param {string} commit @param {Attempt} attempt
 */
export async function saveAttempt(root, commit, attempt) {
  await updateRecord(root, (record) => {
    if (record?.commit !== commit)
      throw new Error(`${RECORD_PATH} is now of commit ${record?.commit}, expected ${commit}`);
    const kept = record.attempts.filter(
      ({ step, startedAt, status }) =>
        step !== attempt.step || (startedAt !== attempt.startedAt && status !== "lacks a program"),
    );
    return { ...record, attempts: [...kept, attempt] };
  });
}

/**
 * Changes the record while other processes wait. As in git, the lock file becomes the new file.
 * @param {string} root @param {(record: ReleaseRecord | undefined) => ReleaseRecord} change
 */
export async function updateRecord(root, change) {
  const lock = join(root, `${RECORD_PATH}.lock`);
  await createLock(lock);
  try {
    const record = change(readRecord(root));
    writeJson(lock, record);
    renameSync(lock, join(root, RECORD_PATH));
    return record;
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
