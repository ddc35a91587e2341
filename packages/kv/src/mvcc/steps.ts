/**
 * Work that can be too long for one turn of the event loop. The generator pauses after each step,
 * and yields the step's cost in keys. A caller runs one slice of steps per turn.
 */
export type Steps<Result> = Generator<number, Result, undefined>;

/** Reading or writing this many bytes costs about as much as one short key. */
export const BYTES_PER_KEY = 512;

export function isSteps<Result extends object>(
  work: Result | Steps<Result>,
): work is Steps<Result> {
  return "next" in work;
}

/** Runs steps until they end, or until their cost reaches `keysMax`. */
export function runSlice<Result>(
  steps: Steps<Result>,
  keysMax: number,
): IteratorResult<number, Result> {
  for (let keys = 0; ;) {
    const step = steps.next();
    if (step.done) return step;
    keys += step.value;
    if (keys >= keysMax) return step;
  }
}

/** Runs all steps without a pause. */
export function runAll<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
