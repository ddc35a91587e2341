/** Runs generated histories in memory, and shrinks those that fail. */
import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { withMemoryWorld } from "./memory/memory-world.ts";
import { BrokenPromise } from "./promises.ts";
import { drawHistory, historiesOf, type Step } from "./steps.ts";
import { liveThrough } from "./user.ts";

export interface YearResult {
  readonly steps: readonly Step[];
  /** Empty, or the first broken promise. */
  readonly violations: readonly { readonly guarantee: string; readonly text: string }[];
  readonly trace: readonly string[];
  readonly digest: string;
}

export interface YearOptions {
  readonly seed: number;
  readonly length?: number | undefined;
}

const LENGTH = 8;

export async function simulateYear({ seed, length = LENGTH }: YearOptions): Promise<YearResult> {
  return simulate(await drawHistory(seed, length));
}

/** Resolves with the smallest history that breaks the same promise. */
export async function shrinkYear(
  { seed, length = LENGTH }: YearOptions,
  failed: YearResult,
): Promise<YearResult> {
  let smallest = failed;
  const isKept = async (steps: readonly Step[]): Promise<boolean> => {
    const result = await simulate(steps);
    if (result.violations[0]?.guarantee !== failed.violations[0]?.guarantee) return true;
    smallest = result;
    return false;
  };
  // Without the default plugins, fast-check shrinks a failure but does not throw.
  await fc.assert(fc.property(historiesOf(length), isKept), {
    seed,
    numRuns: 1,
    noDefaultPlugins: true,
  });
  // fast-check shrinks the fields of steps, but removes no step.
  for (let at = smallest.steps.length - 1; at >= 0; at--)
    await isKept(smallest.steps.toSpliced(at, 1));
  return smallest;
}

async function simulate(steps: readonly Step[]): Promise<YearResult> {
  const trace: string[] = [];
  const violations = await withMemoryWorld((world) =>
    liveThrough(steps, world, (line) => trace.push(line)),
  ).then(
    () => [],
    (error: unknown) => [
      error instanceof BrokenPromise
        ? { guarantee: error.promise, text: error.message }
        : { guarantee: "run-ends", text: String(error instanceof Error ? error.stack : error) },
    ],
  );
  const commands = trace.map((entry) => entry.replace(/\n[^]*\n/, " "));
  const digest = createHash("sha256").update(commands.join()).digest("hex");
  return { steps, violations, trace, digest };
}
