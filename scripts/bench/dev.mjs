// @ts-check
/**
 * `npm run bench -- dev`: the time of a second start of a Compose project with five built services,
 * with `sagong dev` and with podman-compose. The two take turns, in temporary namespaces.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { median } from "./shared/statistics.mjs";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run bench -- dev [flags]

  Needs Linux, root, buildah and a static busybox. Also measures podman-compose if it is installed.

  --rounds N  number of starts of each kind (default 5)
  --verbose   print the output of each start, with times
  --no-build  use the existing build and bundle`;

const { flags } = readCommandLine(HELP, {
  rounds: { type: "whole", default: 5 },
  verbose: { type: "boolean" },
  "no-build": { type: "boolean" },
});
/** Environment variable with the temporary folder. It is set for the program inside the namespaces. */
const INSIDE = "SAGONG_BENCH_DEV";

const given = process.env[INSIDE];
if (given === undefined) process.exitCode = runInNamespaces();
else await measure(given);

function runInNamespaces() {
  if (process.platform !== "linux" || process.getuid?.() !== 0) {
    console.error("bench dev makes namespaces: needs Linux and root");
    return 1;
  }
  if (!flags["no-build"]) {
    prepare();
    execFileSync(process.execPath, ["scripts/build/bundle.mjs"], { cwd: root, stdio: "inherit" });
  }
  const folder = mkdtempSync(`${tmpdir()}/sagong-bench-dev-`);
  try {
    // Both programs begin without images, and leave nothing on this machine.
    mkdirSync(`${folder}/lib`);
    const enter = `ip link set lo up && mount --bind "$${INSIDE}/lib" /var/lib && mount -t tmpfs run /run && mount -t tmpfs shm /dev/shm && exec "$@"`;
    const self = [process.execPath, fileURLToPath(import.meta.url), ...process.argv.slice(2)];
    const words = ["--net", "--mount", "--propagation=private", "sh", "-c", enter, "sh", ...self];
    const env = { ...process.env, [INSIDE]: folder };
    return spawnSync("unshare", words, { env, stdio: "inherit" }).status ?? 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param {string} folder */
async function measure(folder) {
  // Imported after the build, which creates the modules that they need.
  const { writeProject } = await import("./dev/five-services.mjs");
  const { StartupBenchmark: Starts } = await import("./dev/starts.mjs");
  const starts = new Starts(writeProject(folder), { isVerbose: flags.verbose === true });
  /** @type {Map<string, import("./dev/starts.mjs").Times[]>} */
  const results = new Map();
  try {
    for (const [name, times] of await starts.measureFirstStart()) results.set(name, [times]);
    for (let round = 1; round <= flags.rounds; round++) {
      console.error(`round ${round}`);
      for (const [name, times] of await starts.measureRound())
        results.set(name, [...(results.get(name) ?? []), times]);
    }
  } finally {
    await starts.close();
  }
  console.log(`\n${"median in ms".padEnd(52)} all ports answer   ready   slowest`);
  for (const [name, all] of results) {
    const ready = all.map(({ readyMs }) => readyMs);
    const cells = [
      median(all.map(({ answerMs }) => answerMs))
        .toFixed(0)
        .padStart(16),
      median(ready).toFixed(0).padStart(7),
      Math.max(...ready)
        .toFixed(0)
        .padStart(9),
    ];
    console.log(`${name.padEnd(52)} ${cells.join(" ")}`);
  }
}
