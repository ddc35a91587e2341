// @ts-check
/** `npm run verify -- matrix-vm`: runs the matrix's scenario in a virtual machine. See docs/reference/platforms.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- matrix-vm [--minutes N] [RUN …]

  Boots Debian with its own kernel, systemd and control groups of version 2, once for each run.
  The machine has no network device. Its disk is built at the first time, and kept in .tools/vm.
  Needs Debian on x64, root, \`npm run tools\`, and the packages qemu-system-x86, mmdebstrap and
  e2fsprogs. Without arguments, it makes all runs.

  root         the scenario of \`npm run verify -- matrix\`, with systemd-resolved, limits and \`sagong doctor\`
  user         the same as an ordinary user after a login, without limits
  user-scope   the same with \`systemd-run --user --scope\`, with limits
  service      \`sagong init --service\`, from a private registry to \`sagong uninstall\`

  --minutes N  time limit of each run (default 15). An emulator on a busy machine needs more`;

const { flags, words } = readCommandLine(
  HELP,
  { minutes: { type: "number", default: 15 } },
  { mayHaveWords: true },
);
prepare();
// Imported after the installation, which links the packages.
const { canRunMatrix, makeKit } = await import("../../test/matrix/kit.ts");
const { boot, writeKitDisk } = await import("../../test/matrix/vm/boot.ts");
const { buildImage } = await import("../../test/matrix/vm/build-image.ts");
const { isRunName, RUNS } = await import("../../test/matrix/vm/guest-names.ts");

const names = (words.length > 0 ? words : Object.keys(RUNS)).map((name) =>
  isRunName(name)
    ? name
    : exitWithUsageError(`${name}: expected one of ${Object.keys(RUNS).join(", ")}`),
);
for (const program of ["qemu-system-x86_64", "mmdebstrap", "mke2fs"])
  if (spawnSync("sh", ["-c", `command -v ${program}`]).status !== 0)
    exitWithUsageError(`needs ${program}`);
if (!canRunMatrix()) process.exit(2);
const image = buildImage();
const folder = mkdtempSync(`${tmpdir()}/sagong-vm-`);
const kit = await makeKit();
let isInterrupted = false;
// Ctrl-C ends QEMU, and then the folders are removed.
process.once("SIGINT", () => (isInterrupted = true));
const counts = { passed: 0, failed: 0 };
try {
  const kitDisk = `${folder}/kit`;
  writeKitDisk(kit, kitDisk);
  for (const name of names) {
    if (isInterrupted) break;
    const startedMs = performance.now();
    const outcome = (await boot(name, { image, kitDisk, minutes: flags.minutes }))
      ? "passed"
      : "failed";
    console.log(`${name}: ${outcome} in ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
    counts[outcome]++;
  }
} finally {
  for (const path of [kit, folder]) rmSync(path, { recursive: true });
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.passed === names.length ? 0 : 1;
