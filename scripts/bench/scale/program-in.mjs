// @ts-check
import { existsSync } from "node:fs";
import { resolve } from "node:path";

/** The program `sagong` of a package's folder or a checkout. @param {string} folder */
export function programIn(folder) {
  return ["packages/cli/bin/sagong.mjs", "bin/sagong.mjs"]
    .map((path) => resolve(folder, path))
    .find((path) => existsSync(path));
}
