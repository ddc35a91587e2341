// @ts-check
/** Ties a record to its commit. */
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { updateRecord } from "./record.mjs";

const EXCEPT_DOCS = ["--", ".", ":!docs", ":!*.md"];

/**
 * Returns the record to continue, or starts one for HEAD. Rejects if it would not describe the code.
 * @param {string} root @param {{ isNew: boolean }} options
 */
export async function openRecord(root, { isNew }) {
  const uncommitted = git(root, "status", "--porcelain", ...EXCEPT_DOCS);
  if (uncommitted !== "") throw new Error(`expected committed code, but found:\n${uncommitted}`);
  const commit = git(root, "rev-parse", "HEAD");
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return await updateRecord(root, (record) => {
    if (!record || (isNew && record.commit !== commit)) return { version, commit, attempts: [] };
    const mismatch = describeMismatch(root, record.commit);
    if (mismatch !== undefined) throw new Error(`${mismatch}. To discard it, add --new`);
    return record;
  });
}

/** Returns undefined if HEAD differs from the commit only in docs. @param {string} root @param {string} commit */
export function describeMismatch(root, commit) {
  const start = `The record is of commit ${commit.slice(0, 9)}`;
  if (spawnSync("git", ["cat-file", "-e", commit], { cwd: root }).status !== 0)
    return `${start}, which this clone lacks`;
  const [path] = git(root, "diff", "--name-only", commit, "HEAD", ...EXCEPT_DOCS).split("\n");
  return path ? `${start}, and code has changed since then, such as ${path}` : undefined;
}

/** Makes a clone that shares only `.tools` and the data of old releases with the checkout. @param {string} root @param {string} commit @param {string} clone */
export function cloneCommit(root, commit, clone) {
  git(root, "clone", "--quiet", "--no-checkout", ".", clone);
  git(clone, "checkout", "--quiet", "-B", "release", commit);
  mkdirSync(join(root, ".tools"), { recursive: true });
  symlinkSync(realpathSync(join(root, ".tools")), join(clone, ".tools"));
  symlinkSync(join(root, "../shared"), join(clone, "../shared"));
  appendFileSync(join(clone, ".git/info/exclude"), "/.tools\n");
}

/** @param {string} cwd @param {string[]} args */
function git(cwd, ...args) {
  return execFileSync("git", args, { cwd, encoding: "utf8", stdio: "pipe" }).trimEnd();
}
