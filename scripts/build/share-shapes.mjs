// @ts-check
/**
 * Post-processes the output of the compiler. Only files that changed since the last time are
 * processed.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { root } from "../lib/prepare.mjs";
import { shareShapes } from "./shared-shapes.mjs";
import { commitOf, withCommitStamp } from "./stamp-commit.mjs";

const CACHE = `${root}node_modules/.cache`;
/**
 * A stamp file. Its modification time is when the last run that found changed files started.
 * `packages/cli/bin/sagong.mjs` compares that time with the bundle's.
 */
const STAMP = `${CACHE}/sagong-shapes`;

const begun = new Date();
const lastMs = statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs;
let isChanged = stampCommit();
for (const name of readdirSync(`${root}packages`)) {
  const folder = `${root}packages/${name}/dist`;
  if (!statSync(folder, { throwIfNoEntry: false })) continue;
  if (shareShapes(folder, lastMs)) isChanged = true;
}
if (isChanged) {
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(STAMP, "");
  utimesSync(STAMP, begun, begun);
}

/**
 * Stamps the commit, and returns whether it differed from the previous one. The file keeps its
 * modification time, as the programs do.
 */
function stampCommit() {
  const file = `${root}packages/base/dist/versions.js`;
  if (!existsSync(file)) return false;
  const { atime, mtime } = statSync(file);
  const code = readFileSync(file, "utf8");
  const stamped = withCommitStamp(code, commitOf(root));
  if (stamped === code) return false;
  writeFileSync(file, stamped);
  utimesSync(file, atime, mtime);
  return true;
}
