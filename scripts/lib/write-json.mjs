// @ts-check
import { writeFileSync } from "node:fs";

/** Writes the file of a flag `--json`, if it was given. @param {string | undefined} path @param {unknown} value */
export function writeJson(path, value) {
  if (path !== undefined) writeFileSync(path, `${JSON.stringify(value, undefined, 2)}\n`);
}
