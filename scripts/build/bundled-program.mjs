// @ts-check
/**
 * Bundles the clone's program, which `packages/cli/bin/sagong.mjs` then runs. A bundle starts
 * quicker than the source, and needs less memory.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { isCurrent } from "./last-change.mjs";
import { commitOf } from "./stamp-commit.mjs";
import { root } from "../lib/prepare.mjs";

export const BUNDLE_FOLDER = `${root}node_modules/.cache/sagong`;

/**
 * Bundles the program if a source or the commit has changed since the last bundle.
 * Rejects if bundling fails.
 * @param {{ isQuick?: boolean }} options `isQuick`: accept a bundle that takes half the time to
 *   make, and whose commands start later.
 */
export async function bundleProgram({ isQuick = false } = {}) {
  const stamp = `${BUNDLE_FOLDER}/commit`;
  const commit = commitOf(root);
  const isSuitable = isQuick || !existsSync(`${BUNDLE_FOLDER}/quick`);
  if (isSuitable && isCurrent(stamp) && readFileSync(stamp, "utf8") === commit) return;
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
  writeFileSync(stamp, commit);
  process.stderr.write(`${((performance.now() - startedMs) / 1000).toFixed(1)} s\n`);
}
