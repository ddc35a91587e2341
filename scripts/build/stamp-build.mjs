// @ts-check
/** Part of `npm run build`: records the commit, and the time at which the compiled code last changed. */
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
import { commitOf, withCommitStamp } from "./stamp-commit.mjs";

const CACHE = `${root}node_modules/.cache`;
/**
 * A stamp file. Its modification time is when the last run that found changed files started.
 * `packages/cli/bin/sagong.mjs` compares that time with the bundle's.
 */
const STAMP = `${CACHE}/sagong-build`;

const begun = new Date();
const lastMs = statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (stampCommit() || readdirSync(`${root}packages`).some(hasNewCode)) {
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(STAMP, "");
  utimesSync(STAMP, begun, begun);
}

/** The console's page does not count, because bundling also writes it. @param {string} name */
function hasNewCode(name) {
  const folder = `${root}packages/${name}/dist`;
  if (!existsSync(folder)) return false;
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".js") && !path.startsWith("page/"))
    .some((path) => statSync(`${folder}/${path}`).mtimeMs >= lastMs);
}

/**
 * Stamps the commit, and returns whether it differed from the previous one. The file keeps its
 * modification time, so that the next run does not take it for new code.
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
