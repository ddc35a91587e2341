import { assert } from "@sagong/base";

/**
 * Work that can be too long for one turn of the event loop. The generator pauses after each step,
 * and yields the step's cost in keys. A caller runs one slice of steps per turn.
 * A step may also yield a `Need`, which its caller meets before the next step. Apply has no needs, so it
 * cannot wait.
 */
export type Steps<Result, Need = never, Input = undefined> = Generator<
  number | Need,
  Result,
  Input
>;

/** The need to wait for the disk, another thread or a timer (state/step-driver.ts). */
export type Wait = Promise<unknown>;

/** A cost that ends any slice. */
export const END_OF_TURN: number = Infinity;

/** Reading or writing this many bytes costs about as much as one short key. */
export const BYTES_PER_KEY = 512;

export function isSteps<Result extends object>(
  work: Result | Steps<Result>,
): work is Steps<Result> {
  return "next" in work;
}

/** Runs steps until they end, have a need, reach the cost `keysMax`, or are late. */
export function runSlice<Result, Need = never>(
  steps: Steps<Result, Need>,
  keysMax: number,
  isLate?: () => boolean,
): IteratorResult<number | Need, Result> {
  for (let keys = 0; ;) {
    const step = steps.next();
    if (step.done || typeof step.value !== "number") return step;
    keys += step.value;
    if (keys >= keysMax || isLate?.()) return step;
  }
}

/** Runs all steps without a pause. The work must use no other thread. */
export function runAll<Result>(steps: Steps<Result, Wait>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    assert(typeof step.value === "number", "Cannot run all steps at once: a step has to wait");
  }
}
