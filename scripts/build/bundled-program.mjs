// @ts-check
/**
 * Bundles the clone's program for `npm start`, without checking types. The processes of a bundle
 * need less memory than those of `npm run build`. `packages/cli/bin/sagong.mjs` runs whichever of
 * the two is newer.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, statSync } from "node:fs";
import { isCurrent } from "./last-change.mjs";
import { root } from "../lib/prepare.mjs";

export const BUNDLE_FOLDER = `${root}node_modules/.cache/sagong`;
/** Each `npm run build` that changes the program writes this file (stamp-build.mjs). */
const BUILD_STAMP = `${root}node_modules/.cache/sagong-build`;

/**
 * Bundles the program if a source has changed since the last bundle, or if a newer build would run
 * instead of the bundle. Rejects if bundling fails.
 * @param {{ isQuick?: boolean }} options `isQuick`: accept a bundle that takes half the time to
 *   make, and whose commands start later.
 */
export async function bundleProgram({ isQuick = false } = {}) {
  const program = `${BUNDLE_FOLDER}/program.js`;
  const isSuitable = isQuick || !existsSync(`${BUNDLE_FOLDER}/quick`);
  if (isSuitable && isCurrent(program) && modifiedTimeOf(program) > modifiedTimeOf(BUILD_STAMP))
    return;
  const startedMs = performance.now();
  process.stderr.write("Building … ");
  // The bundler keeps hundreds of MB until its process ends, and the caller may run for days.
  const bundler = spawn(
    process.execPath,
    [`${root}scripts/build/write-program.mjs`, BUNDLE_FOLDER, ...(isQuick ? ["--quick"] : [])],
    {
      stdio: ["ignore", "inherit", "inherit"],
    },
  );
  const [code, signal] = await once(bundler, "exit");
  if (code !== 0) throw new Error(`The bundler ended with ${signal ?? `exit code ${code}`}`);
  process.stderr.write(`${((performance.now() - startedMs) / 1000).toFixed(1)} s\n`);
}

/** @param {string} file */
function modifiedTimeOf(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
