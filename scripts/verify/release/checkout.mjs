// @ts-check
/** Finds the commit to check, and clones it. */
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";

const EXCEPT_DOCS = ["--", ".", ":!docs", ":!*.md"];

/** Returns HEAD. Throws if it lacks code of the checkout. @param {string} root */
export function readCleanCommit(root) {
  const uncommitted = git(root, "status", "--porcelain", ...EXCEPT_DOCS);
  if (uncommitted !== "") throw new Error(`expected committed code, but found:\n${uncommitted}`);
  return git(root, "rev-parse", "HEAD");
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
