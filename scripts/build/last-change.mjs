// @ts-check
/** Finds when the sources last changed, so that only outdated files are built. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/prepare.mjs";

/** All files that a bundle depends on. */
const SOURCES = ["package-lock.json", "package.json", "packages", "scripts/build"];
/** Folders that npm and a run from the source create beside the sources. */
const GENERATED = new Set(["node_modules", "compile-cache"]);
const TESTS = /^test$|\.test\.\w+$/;

/** Whether `file` exists and is newer than all sources. @param {string} file */
export function isCurrent(file) {
  const written = statSync(file, { throwIfNoEntry: false });
  return (
    written !== undefined &&
    SOURCES.every((name) => lastChangeMs(`${root}${name}`) < written.mtimeMs)
  );
}

/**
 * Returns the last modification time of a source file, or the latest one in a folder.
 * @param {string} path
 * @returns {number}
 */
export function lastChangeMs(path) {
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  const names = readdirSync(path);
  const sources = names.filter((name) => !GENERATED.has(name) && !TESTS.test(name));
  // A folder's own modification time shows that a file was deleted or renamed. That time also
  // changes when such a folder is created here, and then it says nothing about the
  // sources.
  const ownMs = names.some((name) => GENERATED.has(name)) ? 0 : stat.mtimeMs;
  return Math.max(ownMs, ...sources.map((name) => lastChangeMs(join(path, name))));
}
