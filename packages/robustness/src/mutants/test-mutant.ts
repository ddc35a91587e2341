/**
 * Decides whether the suite finds a mutant: runs seed after seed until a guarantee is violated. The
 * caller decides how a run is made (a separate process that contains the mutant).
 *
 * A mutant only counts as caught if the same run of the unchanged code violates nothing. Otherwise
 * a suite that always fails would find every mutant.
 */
import { errorText } from "@sagong/base";
import type { Violation } from "../history/history.ts";
import { MOSTLY_IN_FILES } from "../disk/block-places.ts";
import type { Mutant, MutantHints, SimulationName } from "./mutant.ts";

/** A series of simulator runs. */
export interface RunRequest {
  /** Undefined for the unchanged code. */
  readonly mutant: string | undefined;
  readonly simulation: SimulationName;
  readonly seeds: readonly number[];
  readonly options: Omit<MutantHints, "seed">;
  /** Maximum real time. Runs that would exceed it are skipped. */
  readonly budgetMs: number;
}

export interface SeedRun {
  readonly seed: number;
  readonly violations: readonly Violation[];
  readonly digest: string;
  /** Number of members of the cluster; undefined if the simulation is not about the store. */
  readonly members?: number;
}

/**
 * Executes the runs until one violates a guarantee. A run that hangs or aborts violates `run-ends`.
 * Rejects if the mutant could not be loaded.
 */
export type Run = (request: RunRequest) => Promise<readonly SeedRun[]>;

/** Violated if a checker had too little information. This says nothing about the store. */
const INCONCLUSIVE = "history-complete";

/** The violations that count as catching a mutant. */
export function filterConclusive(violations: readonly Violation[]): readonly Violation[] {
  return violations.filter(({ guarantee }) => guarantee !== INCONCLUSIVE);
}

export type Verdict =
  | {
      readonly kind: "caught";
      readonly seed: number;
      readonly guarantee: string;
      readonly text: string;
      readonly members?: number;
    }
  /** `isAlive`: the mutant has changed the behaviour of a run, but no violation was found. */
  | { readonly kind: "survived"; readonly seeds: number; readonly isAlive: boolean }
  /**
   * Every violation also occurred with the unchanged code, so nothing is known about the mutant.
   */
  | { readonly kind: "unsound"; readonly seed: number; readonly guarantee: string }
  | { readonly kind: "failed"; readonly error: string };

export interface SearchLimits {
  readonly seeds: number;
  /** Real time for each series of runs. */
  readonly budgetMs: number;
}

const FIRST_SEED = 1;
/**
 * Clients can stay busy this long without a pause (traffic/busy-periods.ts). Adding seeds finds
 * more bugs than making runs longer.
 */
const SAFETY_MS = 24_000;
const DEFAULT_HINTS: MutantHints = {
  safetyMs: SAFETY_MS,
  blockBytesMin: MOSTLY_IN_FILES,
  conditions: "plain",
};
/**
 * Number of seeds for which a surviving mutant's run is compared with a run of the unchanged code.
 */
const COMPARED_SEEDS = 3;

export async function testMutant(mutant: Mutant, run: Run, limits: SearchLimits): Promise<Verdict> {
  const { seed: first = FIRST_SEED, ...options } = mutant.hints;
  const { simulation = "store" } = mutant;
  const request = {
    simulation,
    options: { ...DEFAULT_HINTS, ...options },
    budgetMs: limits.budgetMs,
  };
  const ask = (who: string | undefined, seeds: readonly number[]): Promise<readonly SeedRun[]> =>
    run({ ...request, mutant: who, seeds });
  let seeds = Array.from({ length: limits.seeds }, (_, i) => first + i);
  let unsound: Verdict | undefined;
  const clean: SeedRun[] = [];
  try {
    for (;;) {
      const runs = await ask(mutant.name, seeds);
      const caught = runs.find(({ violations }) => violations.length > 0);
      clean.push(...runs.filter((one) => one !== caught));
      if (!caught) return unsound ?? (await judgeSurvivor(clean, ask));
      const [control] = await ask(undefined, [caught.seed]);
      if (!control)
        return { kind: "failed", error: "the unchanged code was not run: no time left" };
      const verdict = verdictOf(caught, control);
      if (verdict.kind === "caught") return verdict;
      unsound ??= verdict;
      seeds = seeds.filter((seed) => seed > caught.seed);
    }
  } catch (error) {
    return { kind: "failed", error: errorText(error) };
  }
}

function verdictOf({ seed, violations, members }: SeedRun, control: SeedRun): Verdict {
  const [ours] = control.violations;
  if (ours) return { kind: "unsound", seed, guarantee: ours.guarantee };
  const [first] = violations;
  const { guarantee = "", text = "" } = first ?? {};
  return { kind: "caught", seed, guarantee, text, ...(members !== undefined && { members }) };
}

/**
 * Decides whether a surviving mutant had any effect. If not, its code was not reached, and its
 * hints must be improved.
 */
async function judgeSurvivor(
  runs: readonly SeedRun[],
  ask: (who: string | undefined, seeds: readonly number[]) => Promise<readonly SeedRun[]>,
): Promise<Verdict> {
  const seeds = runs.slice(0, COMPARED_SEEDS).map(({ seed }) => seed);
  const controls = await ask(undefined, seeds);
  const isAlive = controls.some(
    ({ seed, digest }) => runs.find((one) => one.seed === seed)?.digest !== digest,
  );
  return { kind: "survived", seeds: runs.length, isAlive };
}
