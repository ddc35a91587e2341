/** The exit codes with which `plan` and `what-if` report a bad outcome. */
import { ExitCodeError } from "@sagong/client/session";
import { isComplete, losesData, type Outcome } from "@sagong/insight/fork";

/** The prediction was made, but the change would not complete. */
const EXIT_INCOMPLETE = 3;
/** The change would complete, but lose data or break something. */
const EXIT_BREAKS = 4;

/**
 * Throws `ExitCodeError`. A loss of data always counts. Other breaks only count with `isStrict`,
 * because many are intended: a service has no pods after a scale to 0. Guesses never count.
 */
export function checkOutcome(outcome: Outcome, { isStrict }: { readonly isStrict: boolean }): void {
  if (!isComplete(outcome)) throw new ExitCodeError(EXIT_INCOMPLETE, "");
  const breaks = outcome.breaks.some(({ isGuess, isLoss }) => !isGuess && !isLoss);
  if (losesData(outcome) || (isStrict && breaks)) throw new ExitCodeError(EXIT_BREAKS, "");
}
