/**
 * Adds the parts of a history to the run's digest that the messages do not contain: the order of
 * calls and answers, and their outcomes. The messages themselves are already included
 * (network/network.ts). Formatting all of them again took a twentieth of a run's time.
 */
import type { Digest } from "../trace/digest.js";
import type { History, Outcome } from "./history.js";

export function digestHistory(digest: Digest, { operations, watches, leases }: History): void {
  for (const { calledAt, returnedAt = 0, returnedMs = 0, outcome } of operations) {
    digest.word(calledAt);
    digest.word(returnedAt);
    digest.number(returnedMs);
    digest.text(wordsOf(outcome));
  }
  for (const { createdAt = 0, responses, reachedEnd } of watches) {
    digest.word(createdAt);
    digest.word(reachedEnd ? 1 : 0);
    for (const { at, headerRevision, events } of responses) {
      digest.word(at);
      digest.word(headerRevision);
      digest.word(events.length);
    }
  }
  for (const { id, ttlMs, renewals, keys } of leases) {
    digest.text(id);
    digest.number(ttlMs);
    digest.word(renewals.length);
    digest.word(keys.length);
  }
}

function wordsOf(outcome: Outcome): string {
  return outcome.kind === "answered" ? outcome.kind : `${outcome.kind} ${outcome.error}`;
}
