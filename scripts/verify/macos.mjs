// @ts-check
/** `npm run verify -- macos`: runs the tests, the README and the tour in an imitation of macOS. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { install, root } from "../lib/prepare.mjs";
import { CLONE, missingPrograms, writeSystem } from "./macos/write-system.mjs";

const HELP = `npm run verify -- macos [SHELL COMMAND]

  Runs \`npm test\`, the README and the tour on a Linux that has the habits of macOS: its name, its
  programs and their options, no /proc, and only 127.0.0.1. docs/reference/platforms.md lists them.
  Needs Debian, root, and Node from nodejs.org or NodeSource, which contains its libraries.
  A given command runs instead, in the copy of the clone:

    npm run verify -- macos "npm test -- packages/node"`;

const EVERYTHING = `npm test; quick=$?
  node scripts/test.mjs test/package/readme.test.ts && exit $quick`;

const { words } = readCommandLine(HELP, {}, { mayHaveWords: true });
if (process.getuid?.() !== 0) exitWithUsageError("needs root");
const missing = missingPrograms();
if (missing.length > 0) exitWithUsageError(`needs ${missing.join(", ")}: apt-get install them`);
install();
const system = mkdtempSync(join(tmpdir(), "sagong-macos-"));
// With a listener, Ctrl-C ends only the imitation, and its folder is still removed.
process.on("SIGINT", () => {});
try {
  writeSystem(system);
  const enter = [`${root}scripts/verify/macos/enter.sh`, system, CLONE];
  const namespaces = ["--mount", "--net", "--pid", "--fork", "--kill-child"];
  const args = [...namespaces, "bash", ...enter, words.join(" ") || EVERYTHING];
  process.exitCode = spawnSync("unshare", args, { stdio: "inherit" }).status ?? 1;
} finally {
  rmSync(system, { recursive: true }); // Its mounts have ended with their namespace.
}
