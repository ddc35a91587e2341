/**
 * Simulates the control plane with the seeds that catch its mutants, so each known mistake would
 * show here. For many more runs, use `npm run verify -- simulate-rollout`.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { ROLLOUT_MUTANTS } from "../mutants/rollout-mutants.ts";
import { WORKLOAD_MUTANTS } from "../mutants/workload-mutants.ts";
import { planRollout } from "./rollout-plan.ts";
import type { RolloutOutcome, RolloutRun } from "./run-rollout-seeds.ts";
import { simulateRollout } from "./simulate-rollout.ts";
import { WORKLOADS } from "./workloads/all-workloads.ts";

const TIMEOUT_MS = 240_000;
const FIRST_SEED = 1;
const PROGRAM = new URL("./run-rollout-seeds.ts", import.meta.url).href;
/**
 * Almost nothing outlives a run. These flags make garbage collection rare, and avoid GC threads
 * that would wait for a core.
 */
const FLAGS = ["--max-semi-space-size=64", "--single-threaded-gc", "--stack-trace-limit=0"];
const OUTPUT_MAX_BYTES = 64 * 1024 * 1024;

async function runInOwnProcess(runs: readonly RolloutRun[]): Promise<readonly RolloutOutcome[]> {
  const script = `
    import { runRolloutSeeds } from "${PROGRAM}";
    const outcomes = [];
    for await (const one of runRolloutSeeds(${JSON.stringify(runs)})) outcomes.push(one);
    console.log(JSON.stringify(outcomes));
  `;
  const args = [...FLAGS, "--input-type=module", "--eval", script];
  const options = { maxBuffer: OUTPUT_MAX_BYTES };
  const { stdout } = await promisify(execFile)(process.execPath, args, options);
  return JSON.parse(stdout) as readonly RolloutOutcome[]; // The child process writes this type.
}

function seedsOf(workload: string): readonly number[] {
  const seeds = [...ROLLOUT_MUTANTS, ...WORKLOAD_MUTANTS]
    .filter(({ hints }) => (hints.workload ?? "deployment") === workload)
    .map(({ hints }) => hints.seed ?? FIRST_SEED);
  return [...new Set(seeds)].toSorted((a, b) => a - b);
}

describe("simulateRollout()", () => {
  const cases = WORKLOADS.map(({ name }) => ({ workload: name, seeds: seedsOf(name) }));
  let outcomes: readonly RolloutOutcome[] = [];
  beforeAll(async () => {
    outcomes = await runInOwnProcess(
      cases.flatMap(({ workload, seeds }) => seeds.map((seed) => ({ workload, seed }))),
    );
  }, TIMEOUT_MS);

  it.each(cases)("keeps every guarantee for $workload with seeds $seeds", ({ workload, seeds }) => {
    const own = outcomes.filter((one) => one.workload === workload);
    expect(own.map(({ seed, violations }) => ({ seed, violations }))).toEqual(
      seeds.map((seed) => ({ seed, violations: [] })),
    );
  });

  it(
    "produces the same run for the same seed in any process, whether or not events are recorded",
    async () => {
      const run = { seed: 1, workload: "owner-deletion" };
      const again = await simulateRollout({ ...run, keepEvents: 100 });
      const once = outcomes.find(({ seed, workload }) => seed === 1 && workload === run.workload);
      expect(again.digest).toBe(once?.digest);
      expect(again.events.length).toBe(100);
    },
    TIMEOUT_MS,
  );

  it(
    "reports what is missing if a rollout cannot finish",
    async () => {
      // No node ever runs a pod.
      const plan = { ...planRollout(1), nodes: 0, steps: [], safetyMs: 5_000 };
      const { violations } = await simulateRollout({ seed: 1, plan });
      expect(violations.map(({ guarantee }) => guarantee)).toEqual(["rollout-converges"]);
    },
    TIMEOUT_MS,
  );
});
