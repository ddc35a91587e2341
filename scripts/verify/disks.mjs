// @ts-check
/**
 * `npm run verify -- disks`: real members on full disks and in power cuts. The script starts itself
 * again in new namespaces. Their processes, mounts and loop devices disappear when it ends.
 */
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- disks [flags]

  Runs real members of the store under random loads, on ext4 and XFS in image files. Fills their
  disk or cuts its power. Needs Linux, root, loop devices, and the programs of npm run tools.

  --fills N        runs that fill the disk (default 20)
  --power-cuts N   runs that cut the power (default 10)
  --seed N         seed of the first run of each kind; the next has N + 1 (default: random)
  --jobs N         runs at a time (default 4)
  --no-build       use the existing build

  A seed determines the disk, the load and the aim of the fault, but not the timing.
  Exit code: 0 all runs passed; 1 a run failed; 2 a requirement is missing, or the check was interrupted.`;

const NAMESPACES = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
/** Set only inside the namespaces. */
const FOLDER_VARIABLE = "SAGONG_DISKS_FOLDER";

const { flags } = readCommandLine(HELP, {
  fills: { type: "whole", default: 20, min: 0 },
  "power-cuts": { type: "whole", default: 10, min: 0 },
  seed: { type: "whole", default: randomInt(1_000_000), min: 0 },
  jobs: { type: "whole", default: 4 },
  "no-build": { type: "boolean" },
});
const ownFolder = process.env[FOLDER_VARIABLE];
process.exit(ownFolder === undefined ? await startInNamespaces() : await runInside(ownFolder));

async function startInNamespaces() {
  if (!flags["no-build"]) {
    prepare();
  }
  // Imported after the installation, which links the packages.
  const { missingForDisks } = await import("../../test/store/disks/loop-disk.ts");
  const missing = missingForDisks();
  if (missing.length > 0) {
    console.error(`disks: needs ${missing.join(", ")}; npm run tools installs programs on Debian`);
    return 2;
  }
  const folder = mkdtempSync(join(tmpdir(), "sagong-disks-"));
  const env = { ...process.env, [FOLDER_VARIABLE]: folder };
  const child = spawn("unshare", [...NAMESPACES, ...process.argv], { env, stdio: "inherit" });
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => child.kill("SIGKILL"));
  await once(child, "exit");
  rmdirSync(folder);
  return child.exitCode ?? 2;
}

/** @param {string} folder */
async function runInside(folder) {
  const { runTrials } = await import("../../test/store/disks/run-trials.ts");
  const { fills, seed, jobs, "power-cuts": powerCuts } = flags;
  const failures = await runTrials({ folder, fills, powerCuts, seed, jobs });
  return failures === 0 ? 0 : 1;
}
