/** The exit codes with which `plan` and `what-if` report a bad outcome. */
import { ExitCodeError } from "@sagong/client/session";
import { isComplete, type Outcome } from "@sagong/insight/fork";

/** The prediction was made, but the change would not complete. */
const EXIT_INCOMPLETE = 3;
/** The change would complete, but break something. */
const EXIT_BREAKS = 4;

/**
 * Throws `ExitCodeError`. Breaks only count with `isStrict`, because many are intended: a service
 * has no pods after its deployment was scaled to 0. Guesses never count.
 */
export function checkOutcome(outcome: Outcome, { isStrict }: { readonly isStrict: boolean }): void {
  if (!isComplete(outcome)) throw new ExitCodeError(EXIT_INCOMPLETE, "");
  if (
    isStrict &&
    outcome.breaks.some(({ isGuess, isLoss, isIntended }) => !isGuess && !(isLoss && isIntended))
  )
    throw new ExitCodeError(EXIT_BREAKS, "");
}
