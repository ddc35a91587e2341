// @ts-check
/** Copies the version from package.json, its only source, to the code. Pure code cannot read files. */
import { readFileSync } from "node:fs";
import { root } from "../lib/prepare.mjs";

const PATH = "packages/base/src/versions.ts";

/** Returns path → text. */
export function versionModule() {
  const { version } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
  const code = readFileSync(`${root}${PATH}`, "utf8");
  return new Map([[PATH, code.replace(/(?<=SAGONG_VERSION: string = ")[^"]*/, version)]]);
}
