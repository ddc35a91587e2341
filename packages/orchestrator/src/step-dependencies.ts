import type { Clock } from "@sagong/base";

/** Dependencies of a function that waits. */
export interface WaitDependencies {
  readonly clock: Clock;
  /** Aborting this signal ends the wait with the signal's reason. */
  readonly signal: AbortSignal;
}

/** Dependencies of a step that the user waits for. */
export interface StepDependencies extends WaitDependencies {
  /** Prints one sentence for the user. */
  readonly say: (sentence: string) => void;
}
