/** Runs all checkers on a history. */
import type { History, Violation } from "../history/history.ts";
import { checkAcknowledgedWrites } from "./acknowledged-writes.ts";
import type { CheckContext } from "./check-context.ts";
import { checkLeases } from "./leases.ts";
import { checkLocks } from "./locks.ts";
import { checkLinearizable } from "./linearizability.ts";
import { checkMemberRevisions } from "./member-revisions.ts";
import { sequenceOf } from "./store-sequence.ts";
import { checkWatches } from "./watch/check-watches.ts";

/**
 * Violations of linearizability, durability, watches, leases and locks, in the order in which they
 * occurred. For their names see guarantees.ts.
 */
export function checkHistory(history: History, context: CheckContext = {}): readonly Violation[] {
  const sequence = sequenceOf(history, context);
  return [
    ...checkLinearizable(history, context, sequence),
    ...checkAcknowledgedWrites(history, sequence, context),
    ...checkMemberRevisions(history, context),
    ...checkWatches(history, sequence, context),
    ...checkLeases(history, sequence, context.leaseBounds),
    ...(context.leaseBounds ? checkLocks(history, context.leaseBounds) : []),
  ].toSorted((a, b) => (a.atMs ?? Infinity) - (b.atMs ?? Infinity));
}
