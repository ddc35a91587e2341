// @ts-check
/** `npm run verify -- windows`: runs the suite for Windows, on Windows itself or under Wine. */
import { execFileSync, spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { readCommandLine } from "../lib/command-line.mjs";
import { root } from "../lib/prepare.mjs";
import { Wine, WINDOWS_MODULES } from "./windows/wine.mjs";

const HELP = `npm run verify -- windows [--built]

  Runs scripts/verify/windows/suite.mjs: three store members with a killed leader, the clients, and
  startCluster() with simulated nodes. On Windows, the command runs \`npm start\` first.
  On Linux, Node for Windows runs under Wine. \`npm run tools\` installs both.

  --built   runs only the suite, on the program that this clone has last bundled`;

const SUITE = ["--test-reporter=spec", "scripts/verify/windows/suite.mjs"];
const FLAGS = ["--data-dir", "node_modules/.cache/first cluster"];

const { built } = readCommandLine(HELP, { built: { type: "boolean" } }).flags;
if (process.platform === "win32") {
  const npm = join(process.execPath, "../node_modules/npm/bin/npm-cli.js");
  const start = [npm, "start", "--", "--detach", "--port-offset", "12000", ...FLAGS];
  const steps = built ? [SUITE] : [start, ["bin/sagong.mjs", "stop", ...FLAGS], SUITE];
  const hasPassed = steps.every(
    (args) => spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" }).status === 0,
  );
  process.exitCode = hasPassed ? 0 : 1;
} else {
  if (!built)
    execFileSync(process.execPath, [`${root}scripts/build/program.mjs`], { stdio: "inherit" });
  const wine = new Wine();
  try {
    symlinkSync(root, join(wine.drive, "sagong (1)"));
    const env = { NODE_PATH: WINDOWS_MODULES };
    process.exitCode = wine.runNode(SUITE, { cwd: "C:\\sagong (1)", env }) ?? 1;
  } finally {
    wine.close();
  }
}
