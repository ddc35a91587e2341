// @ts-check
/**
 * `npm run verify -- simulate-rollout`: runs workloads of every kind on the real control plane under virtual
 * time, with restarts, stale caches and lost answers. There is one run per seed and workload. Exit
 * code 1 if a run breaks a guarantee. That run is then repeated to record its events and to find a
 * shorter plan that still fails.
 */
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { readCommandLine } from "../lib/command-line.mjs";
import { install } from "../lib/prepare.mjs";

const HELP = `npm run verify -- simulate-rollout [flags]

  --seed N     first seed (default 1)
  --seeds K    number of consecutive seeds (default 1)
  --workload W,…
               deployment, job, …: see packages/robustness/src/rollout/workloads (default: all)
  --workers W  number of threads (default 1)
  --events E   number of last events to print for a failed run (default 60)
  --check      run each seed twice and compare the digests`;

const { flags } = readCommandLine(HELP, {
  seed: { type: "whole", default: 1 },
  seeds: { type: "whole", default: 1 },
  workload: { type: "string" },
  workers: { type: "whole", default: 1 },
  events: { type: "whole", default: 60, min: 0 },
  check: { type: "boolean" },
});

if (!isMainThread) await runWorkerSeeds();
else process.exitCode = await main();

/** Runs the seeds of this thread and reports each result. */
async function runWorkerSeeds() {
  const { runRolloutSeeds } = await import("@sagong/robustness");
  const { runs, isChecked } = workerData;
  for await (const outcome of runRolloutSeeds(runs, { isChecked })) {
    parentPort?.postMessage(outcome);
  }
}

async function main() {
  install();
  // Imported after the installation, which links the packages.
  const { renderRolloutFailure, RolloutTotals, WORKLOADS } = await import("@sagong/robustness");
  const { realClock } = await import("@sagong/base/real");
  const clock = realClock();
  const first = flags.seed;
  const workloads = flags.workload?.split(",") ?? WORKLOADS.map(({ name }) => name);
  const runs = Array.from({ length: flags.seeds }, (_, i) =>
    workloads.map((workload) => ({ workload, seed: first + i })),
  ).flat();
  const count = Math.min(flags.workers, runs.length);
  const totals = new RolloutTotals();
  const startedMs = clock.monotonicMs();
  await Promise.all(
    Array.from({ length: count }, (_, index) => {
      const own = runs.filter((_run, i) => i % count === index);
      return runWorker(own, (outcome) => totals.add(outcome));
    }),
  );
  console.log(totals.text(clock.monotonicMs() - startedMs));
  const [failed] = totals.failed;
  if (!failed) return 0;
  console.log(await renderRolloutFailure(failed, { keepEvents: flags.events }));
  return 1;
}

/**
 * @param {readonly import("@sagong/robustness").RolloutRun[]} runs
 * @param {(outcome: import("@sagong/robustness").RolloutOutcome) => void} onOutcome
 * @returns {Promise<void>}
 */
function runWorker(runs, onOutcome) {
  const worker = new Worker(new URL(import.meta.url), {
    workerData: { runs, isChecked: flags.check },
    argv: process.argv.slice(2),
  });
  return new Promise((resolve, reject) => {
    worker.on("message", onOutcome);
    worker.on("error", reject);
    worker.on("exit", () => resolve());
  });
}
