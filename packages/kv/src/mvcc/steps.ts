import { assert } from "@sagong/base";

/**
 * Work that can be too long for one turn of the event loop. The generator pauses after each step,
 * and yields the step's cost in keys. A caller runs one slice of steps per turn (work-budget.ts).
 * A step may also yield a `Need`, which its caller meets before the next step.
 */
export type Steps<Result, Need = never, Input = undefined> = Generator<
  number | Need,
  Result,
  Input
>;

/** The need to wait for the disk, another thread or a timer (state/step-driver.ts). */
export type Wait = Promise<unknown>;

/** A cost that spends any budget. */
export const END_OF_TURN: number = Infinity;

/** Reading or writing this many bytes costs about as much as one short key. */
export const BYTES_PER_KEY = 512;

export function isSteps<Result extends object>(
  work: Result | Steps<Result, Wait>,
): work is Steps<Result, Wait> {
  return "next" in work;
}

/** Runs all steps without a pause. The work must use no other thread. */
export function runAll<Result>(steps: Steps<Result, Wait>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    assert(typeof step.value === "number", "Cannot run all steps at once: a step has to wait");
  }
}
