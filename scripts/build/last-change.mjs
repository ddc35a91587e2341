// @ts-check
/** Tells when the sources were changed, to build only what is out of date. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/prepare.mjs";

/** All files that a bundle depends on. */
const SOURCES = ["package-lock.json", "package.json", "packages", "scripts/build"];
/** Folders that installing and building create beside the sources. */
const GENERATED = new Set(["node_modules", "dist"]);

/** Whether `file` exists and is newer than all sources. @param {string} file */
export function isCurrent(file) {
  const written = statSync(file, { throwIfNoEntry: false });
  return (
    written !== undefined &&
    SOURCES.every((name) => lastChangeMs(`${root}${name}`) < written.mtimeMs)
  );
}

/** Time of the last change of a source file, or of any in a folder. @param {string} path @returns {number} */
export function lastChangeMs(path) {
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  const names = readdirSync(path);
  const sources = names.filter((name) => !GENERATED.has(name) && name !== "test");
  // The folder's own time tells that a file was deleted or renamed. But it also changes when a build
  // creates its folder here, so it says nothing about the sources then.
  const ownMs = names.some((name) => GENERATED.has(name)) ? 0 : stat.mtimeMs;
  return Math.max(ownMs, ...sources.map((name) => lastChangeMs(join(path, name))));
}
