/**
 * Makes many runs, one per seed, and sums up their results. For a failed run it finds the shortest
 * plan that still fails, and shows the events.
 */
import type { Violation } from "../history/history.ts";
import type { TraceEvent } from "../trace/trace.ts";
import { planRollout, type RolloutPlan } from "./rollout-plan.ts";
import { simulateRollout } from "./simulate-rollout.ts";
import { workloadNamed } from "./workloads/all-workloads.ts";

/** The parameters that determine a run. */
export interface RolloutRun {
  readonly workload: string;
  readonly seed: number;
}

/** The result of a run: plain data that can be passed between threads. */
export interface RolloutOutcome extends RolloutRun {
  readonly violations: readonly Violation[];
  readonly digest: string;
  readonly simulatedMs: number;
  readonly operations: number;
  readonly faultsByKind: Readonly<Record<string, number>>;
}

export interface RunRolloutSeedsOptions {
  /** Whether to execute each run twice and check that the two runs are identical. */
  readonly isChecked?: boolean;
}

export async function* runRolloutSeeds(
  runs: readonly RolloutRun[],
  { isChecked = false }: RunRolloutSeedsOptions = {},
): AsyncGenerator<RolloutOutcome> {
  for (const run of runs) {
    const result = await simulateRollout(run);
    const { violations, digest, simulatedMs, operations, faultsByKind } = result;
    const again = isChecked ? (await simulateRollout(run)).digest : digest;
    const text = `the run's digest is ${digest}, and ${again} when it is run again`;
    const differs: Violation[] = again === digest ? [] : [{ guarantee: "deterministic", text }];
    const all = [...violations, ...differs];
    yield { ...run, violations: all, digest, simulatedMs, operations, faultsByKind };
  }
}

export class RolloutTotals {
  readonly #failed: RolloutOutcome[] = [];
  readonly #faults = new Map<string, number>();
  /** Number of runs by workload. */
  readonly #runs = new Map<string, number>();
  #simulatedMs = 0;
  #operations = 0;

  get failed(): readonly RolloutOutcome[] {
    return this.#failed;
  }

  add(outcome: RolloutOutcome): void {
    this.#runs.set(outcome.workload, (this.#runs.get(outcome.workload) ?? 0) + 1);
    this.#simulatedMs += outcome.simulatedMs;
    this.#operations += outcome.operations;
    for (const [kind, count] of Object.entries(outcome.faultsByKind)) {
      this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + count);
    }
    if (outcome.violations.length > 0) this.#failed.push(outcome);
  }

  /** `tookMs` is real time. */
  text(tookMs: number): string {
    const hours = (this.#simulatedMs / 3_600_000).toFixed(2);
    const times = (this.#simulatedMs / tookMs).toFixed(0);
    const width = Math.max(...[...this.#faults.keys()].map((kind) => kind.length), 0);
    const faults = [...this.#faults]
      .toSorted(([a], [b]) => a.localeCompare(b))
      .map(([kind, count]) => `  ${kind.padEnd(width)}  ${String(count).padStart(6)}`);
    const failed = this.#failed.flatMap(({ workload, seed, violations }) =>
      violations
        .slice(0, 2)
        .map(({ guarantee, text }) => `${workload}, seed ${seed}: ${guarantee}: ${text}`),
    );
    const runs = [...this.#runs].map(([workload, count]) => `${count} of ${workload}`);
    const count = [...this.#runs.values()].reduce((sum, one) => sum + one, 0);
    return [
      `${count} runs (${runs.join(", ")}), ${hours} simulated hours, ${times} times real time`,
      `${this.#operations} changes of the store judged; ${this.#failed.length} runs failed`,
      "changes by users and faults:",
      ...faults,
      ...failed,
    ].join("\n");
  }
}

/** Repeats the run with the shortest plan that fails, and keeps its events. */
export async function renderRolloutFailure(
  { seed, workload, violations }: RolloutRun & Pick<RolloutOutcome, "violations">,
  { keepEvents }: { readonly keepEvents: number },
): Promise<string> {
  const guarantee = violations[0]?.guarantee ?? "";
  const plan = await shrinkRollout({ seed, workload }, guarantee);
  const run = { seed, workload, plan, keepEvents: 100_000 };
  const { events, violations: left } = await simulateRollout(run);
  const first = left.find((one) => one.guarantee === guarantee);
  const until = events.filter(({ atMs }) => atMs <= (first?.atMs ?? Number.POSITIVE_INFINITY));
  const { steps, ...size } = plan;
  return [
    `${workload}, seed ${seed}, as short as it can be made: ${steps.length} steps`,
    JSON.stringify(size),
    ...steps.map((step) => `  ${JSON.stringify(step)}`),
    ...until.slice(-keepEvents).map(lineOf),
    `${guarantee}: ${first?.text ?? "not seen again: the run does not follow from its seed"}`,
  ].join("\n");
}

/** Removes every step that is not needed to violate the same guarantee. */
async function shrinkRollout(
  { seed, workload }: RolloutRun,
  guarantee: string,
): Promise<RolloutPlan> {
  let plan = planRollout(seed, workloadNamed(workload));
  let isShorter = true;
  while (isShorter) {
    isShorter = false;
    for (let i = plan.steps.length - 1; i >= 0; i--) {
      const shorter = { ...plan, steps: plan.steps.filter((_, at) => at !== i) };
      const { violations } = await simulateRollout({ seed, workload, plan: shorter });
      if (!violations.some((one) => one.guarantee === guarantee)) continue;
      plan = shorter;
      isShorter = true;
    }
  }
  return plan;
}

function lineOf({ atMs, kind, who = "", text }: TraceEvent): string {
  return `${atMs.toFixed(0).padStart(8)}  ${kind.padEnd(9)}  ${who.padEnd(20)}  ${text}`;
}
