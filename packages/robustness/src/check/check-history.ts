/** Runs all checkers on a history. */
import type { History, Violation } from "../history/history.ts";
import { checkAcknowledgedWrites } from "./acknowledged-writes.ts";
import type { CheckContext } from "./check-context.ts";
import { checkClient } from "./client/check-client.ts";
import { checkLeases } from "./leases.ts";
import { checkLinearizable } from "./linearizability.ts";
import { checkMemberRevisions } from "./member-revisions.ts";
import { sequenceOf } from "./store-sequence.ts";
import { checkWatches } from "./watch/check-watches.ts";

/**
 * Violations of linearizability, durability, watches, leases and the client, in the order in which they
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
    ...checkClient(history, sequence.store, context),
  ].toSorted((a, b) => (a.atMs ?? Infinity) - (b.atMs ?? Infinity));
}
