/**
 * Guarantees about the content of a watch's events, and about its cancellations.
 *
 * Verified:
 * - `watch-true`: the store really made every event, with the key's value, revisions, version and
 *   lease at that moment;
 * - `watch-prev-kv`: a client that requested it gets the pair before the revision. The pair may
 *   only be missing if there was none, if the event creates the key again, or if a compaction may
 *   have removed it. Other clients get none;
 * - `watch-filters`: there are no events of other keys, or of kinds that were filtered out;
 * - `watch-compacted`: a cancellation because of compaction names a compaction that was requested,
 *   and the watch needed earlier events. Nothing follows a cancellation.
 * Not verified: that a watch from a compacted revision is refused at once. A member that is behind
 * may not know the compaction yet. Its events must then still be correct.
 */
import type { Violation } from "../../history/history.ts";
import { describeEvent, describePair, isSameEvent, isSamePair } from "../model/compare-answers.ts";
import { isInRange } from "../model/key-range.ts";
import { keyOf } from "../model/versioned-store.ts";
import { rangeOfWatch } from "./watch-batches.ts";
import { type DeliveredEvent, watchViolation, type WatchAnalysis } from "./watch-reading.ts";

export function checkWatchContent(reading: WatchAnalysis): readonly Violation[] {
  const violations: Violation[] = [];
  for (const { event, revision, batch } of reading.delivered) {
    const known = reading.store.eventsOf(revision);
    const isBeyond = revision > reading.store.lastRevision;
    if ((!known && !isBeyond) || known?.some((other) => isSameEvent(other, event))) continue;
    const text = `${describeEvent(event)} is no event of the store`;
    violations.push(watchViolation("watch-true", reading, { text, batch }));
  }
  return violations;
}

export function checkWatchPrevKv(reading: WatchAnalysis): readonly Violation[] {
  const { record, store } = reading;
  const violations: Violation[] = [];
  for (const delivered of reading.delivered) {
    const { event, revision, batch } = delivered;
    const fault = (text: string): void => {
      const full = `${describeEvent(event)} ${text}`;
      violations.push(watchViolation("watch-prev-kv", reading, { text: full, batch }));
    };
    if (!record.prevKv) {
      if (event.prevKv) fault("came with a previous pair, which nobody asked for");
      continue;
    }
    const key = keyOf(event);
    if (!store.isCertain(key, revision - 1)) continue;
    // If the same transaction deleted the key first, it is created again.
    const isCreation = event.kind === "put" && event.kv.createRevision === revision;
    const before = isCreation ? undefined : store.get(key, revision - 1);
    if (isSamePair(event.prevKv, before)) continue;
    if (!event.prevKv && mayBeCompacted(reading, delivered)) continue;
    fault(`came with ${describePair(event.prevKv)} before it, expected ${describePair(before)}`);
  }
  return violations;
}

export function checkWatchFilters(reading: WatchAnalysis): readonly Violation[] {
  const { record } = reading;
  const range = rangeOfWatch(record);
  return reading.delivered
    .filter(({ event }) => !isInRange(range, keyOf(event)) || record.filters.includes(event.kind))
    .map(({ event, batch }) => {
      const text = `${describeEvent(event)} was not asked for`;
      return watchViolation("watch-filters", reading, { text, batch });
    });
}

export function checkWatchCompacted(reading: WatchAnalysis): readonly Violation[] {
  const { batches, record, compactions, context, delivered } = reading;
  const at = batches.findIndex(({ kind }) => kind === "canceled");
  const end = batches[at];
  if (!end) return [];
  const violations: Violation[] = [];
  const fault = (text: string, batch = end): void => {
    violations.push(watchViolation("watch-compacted", reading, { text, batch }));
  };
  const late = batches[at + 1];
  if (late) fault("something came after its end", late);
  const compactRevision = end.canceled?.compactRevision ?? 0;
  if (compactRevision === 0) return violations;
  const isAsked = compactions.some(
    ({ request, calledAt }) =>
      request.kind === "compact" && request.revision === compactRevision && calledAt < end.at,
  );
  if (!isAsked && context.compactsItself !== true) {
    fault(`it ended for a compaction of ${compactRevision}, which nobody had asked for`);
  }
  let needed = reading.first ?? record.startRevision;
  for (const { revision } of delivered) needed = Math.max(needed, revision + 1);
  if (needed >= compactRevision) {
    fault(
      `it ended for a compaction of ${compactRevision}, but needed revisions from ${needed} on`,
    );
  }
  return violations;
}

function mayBeCompacted(
  { compactions, context }: WatchAnalysis,
  { revision, batch }: DeliveredEvent,
): boolean {
  if (context.compactsItself === true) return true;
  return compactions.some(
    ({ request, calledAt }) =>
      request.kind === "compact" && request.revision >= revision && calledAt < batch.at,
  );
}
