// @ts-check
/**
 * The only programs that the tests of `npm test` can find. A test that needs any other program then
 * fails on every machine, not only where that program is missing.
 */
import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";

/** The shell, the standard Unix utilities, and git, which was needed to make the clone. */
const PROGRAMS = `
  sh awk basename cat chmod cksum cmp cp cut date dd df diff dirname du echo env expr false find
  grep gzip head hostname id kill ln ls mkdir mkfifo mktemp mv od printenv printf ps pwd readlink rm
  rmdir sed seq sha256sum shasum sleep sort stat stty sync tail tar tee test touch tr true tty uname wc
  xargs yes git`
  .trim()
  .split(/\s+/);

/**
 * Creates `folder` with links to these programs and to Node, and returns it as a value for PATH.
 * @param {string} folder
 */
export function linkStandardPrograms(folder) {
  mkdirSync(folder);
  symlinkSync(process.execPath, join(folder, "node"));
  const places = (process.env["PATH"] ?? "").split(delimiter);
  for (const name of PROGRAMS) {
    const found = places.map((place) => resolve(place, name)).find((path) => existsSync(path));
    if (found !== undefined) symlinkSync(found, join(folder, name));
  }
  return folder;
}
