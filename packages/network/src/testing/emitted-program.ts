/**
 * Bundles one of our programs into a separate folder, so that a test can run it in another process
 * that starts quickly.
 */
import { basename, join } from "node:path";
import { build } from "rolldown";

/** Writes the program and all of our modules that it imports to `target`. Returns the program's path. */
export async function emitProgram(entry: string, target: string): Promise<string> {
  await build({
    input: entry,
    platform: "node",
    output: { dir: target, entryFileNames: "[name].mjs", chunkFileNames: "[name].mjs" },
    // Copies files that a module reads beside it.
    experimental: { resolveNewUrlToAsset: true },
    logLevel: "warn",
  });
  return join(target, `${basename(entry, ".ts")}.mjs`);
}
