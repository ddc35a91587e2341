// @ts-check
/** `npm run verify -- windows`: runs the suite for Windows, on Windows itself or under Wine. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { readCommandLine } from "../lib/command-line.mjs";
import { root } from "../lib/prepare.mjs";
import { Wine, WINDOWS_MODULES } from "./windows/wine.mjs";

const HELP = `npm run verify -- windows [--built]

  Runs \`npm start\` in a new copy of the clone, and then scripts/verify/windows/suite.mjs: three store
  members with a killed leader, the clients, and startCluster() with simulated nodes.
  On Linux, Node for Windows runs under Wine. \`npm run tools\` installs both.
  On Windows, the command uses the clone itself.

  --built   runs only the suite, on the program that this clone has last bundled`;

const SUITE = ["--test-reporter=spec", "scripts/verify/windows/suite.mjs"];
const COPY = `git ls-files --cached --others --exclude-standard | tar -cf - -T - | tar -xf - -C "$0"`;
/** Wine cannot create the junctions of npm's workspaces, so Linux installs the packages for Windows. */
const INSTALL = "ci --os=win32 --cpu=x64 --omit=dev --ignore-scripts --no-audit --no-fund".split(
  " ",
);
const FLAGS = ["--data-dir", "node_modules/.cache/first cluster"];

const { built } = readCommandLine(HELP, { built: { type: "boolean" } }).flags;
if (process.platform === "win32") {
  runSteps((args) => spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" }).status);
} else {
  const wine = new Wine();
  try {
    const clone = join(wine.drive, "sagong (1)");
    if (built) symlinkSync(root, clone);
    else {
      mkdirSync(clone);
      execFileSync("sh", ["-c", COPY, clone], { cwd: root });
      execFileSync("npm", INSTALL, { cwd: clone, stdio: "inherit" });
    }
    const env = built ? { NODE_PATH: WINDOWS_MODULES } : {};
    runSteps((args) => wine.runNode(args, { cwd: "C:\\sagong (1)", env }));
  } finally {
    wine.close();
  }
}

/** @param {(args: readonly string[]) => number | null} runNode returns the exit code */
function runSteps(runNode) {
  const npm =
    process.platform === "win32"
      ? join(process.execPath, "../node_modules/npm/bin/npm-cli.js")
      : "C:\\node\\node_modules\\npm\\bin\\npm-cli.js";
  const start = [npm, "start", "--", "--detach", "--port-offset", "12000", ...FLAGS];
  const steps = built ? [SUITE] : [start, ["bin/sagong.mjs", "stop", ...FLAGS], SUITE];
  process.exitCode = steps.every((args) => runNode(args) === 0) ? 0 : 1;
}
