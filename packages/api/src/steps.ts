/** Long work that can be interrupted, so that a server can handle other requests in between. */

/** Work that yields between its steps, and returns its result. */
export type Steps<T = void> = Generator<void, T>;

/** Called between steps. Returns undefined if the caller may continue at once. */
export type Pause = () => Promise<void> | undefined;

/** Never pauses. Clusters in virtual time use it, because their work takes no time. */
export const NO_PAUSE: Pause = () => undefined;

const VALUES_PER_STEP = 2_000;

/**
 * Counts the values that a recursive walk visits. A walk through a normal-sized object never
 * yields.
 */
export class StepCounter {
  #values = 0;

  /** Adds to the count. Returns true if a step is complete and the walk should yield. */
  add(values = 1): boolean {
    this.#values += values;
    if (this.#values < VALUES_PER_STEP) return false;
    this.#values = 0;
    return true;
  }
}

/** Runs all steps without an interruption. */
export function runWithoutPauses<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/** Runs the steps, with a pause after each. */
export async function runWithPauses<T>(steps: Steps<T>, pause: Pause): Promise<T> {
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
    const turn = pause();
    if (turn) await turn;
  }
}
