// @ts-check
/**
 * `npm run bench -- rollout`: a rolling update of 1,000 pods on the real control plane with simulated
 * nodes, compared with the time that the pods themselves need. A tenth of the pods is updated as
 * well, to show costs that grow faster than the number of pods. Each size runs in its own process.
 */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run bench -- rollout [flags]

  --pods N,…   numbers of pods, measured one after another (default 100,1000)
  --no-build   use the existing build`;

const { flags } = readCommandLine(HELP, {
  pods: { type: "wholes", default: [100, 1_000] },
  "no-build": { type: "boolean" },
  one: { type: "whole" },
});

if (flags.one !== undefined) await measure(flags.one);
else compare();

/** @param {number} pods */
async function measure(pods) {
  const { openRolloutBench } = await import("@sagong/robustness");
  const bench = await openRolloutBench(pods);
  const [before, changes] = [process.cpuUsage(), bench.changes()];
  const tookMs = await bench.update();
  const { user, system } = process.cpuUsage(before);
  globalThis.gc?.();
  const figures = {
    pods,
    tookMs,
    boundMs: bench.boundMs,
    changes: bench.changes() - changes,
    cpuMs: (user + system) / 1_000,
    heapBytes: process.memoryUsage().heapUsed,
  };
  bench.end();
  console.log(JSON.stringify(figures));
}

function compare() {
  if (!flags["no-build"]) prepare();
  for (const pods of flags.pods) {
    const script = fileURLToPath(import.meta.url);
    const args = ["--expose-gc", "--single-threaded", script, "--one", String(pods)];
    const text = execFileSync(process.execPath, args, { encoding: "utf8" });
    const { tookMs, boundMs, changes, cpuMs, heapBytes } = JSON.parse(text);
    const seconds = (/** @type {number} */ ms) => (ms / 1_000).toFixed(1);
    console.log(
      `${pods} pods: ${seconds(tookMs)} s of virtual time (their own: ${seconds(boundMs)} s), ` +
        `${seconds(cpuMs)} s of CPU, ${changes} changes, heap ${(heapBytes / 1e6).toFixed(0)} MB`,
    );
  }
}
