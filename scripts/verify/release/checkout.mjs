// @ts-check
/** Reads the checkout with git: the commit to run, and the changes that make an attempt stale. */
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { exercisedFiles } from "./exercised-files.mjs";

const EXCEPT_DOCS = ["--", ".", ":!docs", ":!*.md"];
/** A commit of results must not make these results stale. */
const EXCEPT_RESULTS = ["--", ".", ":!docs/*release-record.*", ":!docs/bench/*.svg"];
const GENERATED_SECTION = /<!-- generated: [^]*?<!-- end -->/g;

/** Returns HEAD. Throws if it lacks code of the checkout. @param {string} root */
export function readCleanCommit(root) {
  const uncommitted = git(root, "status", "--porcelain", ...EXCEPT_DOCS);
  if (uncommitted !== "") throw new Error(`expected committed code, but found:\n${uncommitted}`);
  return git(root, "rev-parse", "HEAD");
}

/**
 * Says why an attempt does not hold for HEAD. Returns undefined if it holds.
 * @param {string} root @param {import("./steps.mjs").Step} step
 * @param {import("./record.mjs").Attempt} attempt
 */
export function findStaleReason(root, step, { commit, command }) {
  if (command !== step.command) return "its command has changed";
  if (spawnSync("git", ["cat-file", "-e", commit], { cwd: root }).status !== 0)
    return "this clone lacks its commit";
  const diff = ["diff", "--name-only", "--no-renames", "-z", commit, "HEAD", ...EXCEPT_RESULTS];
  const changed = git(root, ...diff)
    .split("\0")
    .filter(Boolean)
    .filter(exercisedFiles(step, readSources(root)))
    .find(
      (path) =>
        !path.endsWith(".md") ||
        readWrittenText(root, `${commit}:${path}`) !== readWrittenText(root, `HEAD:${path}`),
    );
  return changed && `${changed} has changed`;
}

/** @param {string} root @returns {import("./exercised-files.mjs").Sources} */
export function readSources(root) {
  const files = git(root, "ls-files", "-z").split("\0");
  const deleted = git(root, "ls-files", "-z", "--deleted").split("\0");
  const folders = git(root, "ls-tree", "-r", "-d", "-z", "--name-only", "HEAD").split("\0");
  return {
    paths: new Set([
      ...files.filter((path) => !deleted.includes(path)),
      ...folders.filter(Boolean).map((path) => `${path}/`),
    ]),
    read: (path) => readFileSync(join(root, path), "utf8"),
  };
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

/**
 * Returns a page without its generated sections. A missing page is empty.
 * @param {string} cwd @param {string} page `COMMIT:PATH`
 */
function readWrittenText(cwd, page) {
  const { stdout } = spawnSync("git", ["show", page], { cwd, encoding: "utf8" });
  return stdout.replaceAll(GENERATED_SECTION, "");
}

/** @param {string} cwd @param {string[]} args */
function git(cwd, ...args) {
  return execFileSync("git", args, { cwd, encoding: "utf8", stdio: "pipe" }).trimEnd();
}
