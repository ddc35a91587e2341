// @ts-check
/**
 * Bundles the clone's program for `npm start`, without checking types. The processes of a bundle
 * need less memory than those of `npm run build`. `packages/cli/bin/sagong.mjs` runs the newer one
 * of both.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { isCurrent } from "./last-change.mjs";
import { root } from "../lib/prepare.mjs";

const FOLDER = `${root}node_modules/.cache/sagong`;

/** Bundles the program if a source has changed since the last time. Rejects if it cannot be bundled. */
export async function bundleProgram() {
  if (isCurrent(`${FOLDER}/program.js`)) return;
  const startedMs = performance.now();
  process.stderr.write("Building … ");
  // The bundler keeps hundreds of MB until its process ends, and the caller may run for days.
  const bundler = spawn(process.execPath, [`${root}scripts/build/write-program.mjs`, FOLDER], {
    stdio: ["ignore", "inherit", "inherit"],
  });
  const [code, signal] = await once(bundler, "exit");
  if (code !== 0) throw new Error(`The bundler ended with ${signal ?? `exit code ${code}`}`);
  process.stderr.write(`${((performance.now() - startedMs) / 1000).toFixed(1)} s\n`);
}
