// @ts-check
/** Runs inside.mjs in a network namespace of its own and on the fast clock, and cleans up after it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename } from "node:path";
import { exitWithUsageError } from "../../lib/command-line.mjs";
import { prepare, root } from "../../lib/prepare.mjs";
import { FastClock, LIBFAKETIME } from "./fast-clock.mjs";

export const LAUNCH_FLAGS = /** @type {const} */ ({
  json: { type: "string" },
  keep: { type: "boolean" },
  "no-build": { type: "boolean" },
});

export const LAUNCH_HELP = `  --json FILE      write the result to FILE
  --keep           keep the machines' disks and logs, as after a failure
  --no-build       use the existing build

Needs Debian, root and \`npm run tools\`. Exit code: 0 passed; 1 failed; 2 cannot run here.`;

/**
 * @param {"soak" | "long-life"} name
 * @param {{ json: string | undefined, keep: boolean, "no-build": boolean }} flags
 */
export async function launch(name, flags) {
  if (!existsSync(LIBFAKETIME)) exitWithUsageError(`needs ${LIBFAKETIME}`);
  if (!flags["no-build"]) prepare();
  // Imported after the installation, which links the packages.
  const { hasMachines } = await import("../../../test/support/machines.ts");
  const { removeControlGroup } = await import("../../../test/deploy/support/test-server.ts");
  if (!hasMachines()) process.exit(2);
  const site = mkdtempSync(`${tmpdir()}/sagong-${name}-`);
  const program = `${root}scripts/verify/soak/inside.mjs`;
  const command = [process.execPath, program, name, site, JSON.stringify(flags)];
  // libfaketime would share a lock there, which a killed process never releases.
  const hideSharedMemory = ["sh", "-c", 'mount -t tmpfs -o ro none /dev/shm && exec "$@"', "sh"];
  const isolate = ["--pdeathsig=KILL", "unshare", "--net", "--mount", ...hideSharedMemory];
  const child = spawn("setpriv", [...isolate, ...new FastClock(site).prefix, ...command], {
    stdio: "inherit",
  });
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => child.kill());
  const [code] = await once(child, "exit");
  // The machines end with the child. Their names have one letter.
  await removeControlGroup(`${basename(site)}-[a-z]`);
  process.exitCode = code === 0 ? 0 : 1;
  if (flags.keep || code !== 0) console.log(`Disks and logs: ${site}`);
  else rmSync(site, { recursive: true, force: true });
}
