/**
 * Guarantees about the structure of a watch's stream: the order of events, and which of them arrive
 * together (etcd API guarantees, "Watch APIs": Ordered, Unique, Atomic; fragments of
 * WatchCreateRequest).
 *
 * Verified:
 * - `watch-ordered`: revisions never decrease, and the events of one revision have the order of its
 *   changes;
 * - `watch-unique`: no event arrives more often than it happened. A transaction can delete a key
 *   twice, with a put in between;
 * - `watch-atomic`: the events of a revision arrive together or not at all;
 * - `watch-fragments`: only clients that requested them get fragments. Each fragment contains
 *   events, and nothing else arrives before the last one.
 * Not verified: whether anything is missing between two revisions (watch-delivery.ts).
 */
import type { Violation } from "../../history/history.ts";
import { describeEvent, isSameEvent } from "../model/compare-answers.ts";
import { keyOf } from "../model/versioned-store.ts";
import type { WatchBatch } from "./watch-batches.ts";
import { watchViolation, type WatchAnalysis } from "./watch-reading.ts";

export function checkWatchOrdered(reading: WatchAnalysis): readonly Violation[] {
  const violations: Violation[] = [];
  const places = eventPositionsOf(reading);
  for (const [i, { event, revision, batch }] of reading.delivered.entries()) {
    const before = reading.delivered[i - 1];
    if (!before) continue;
    const isBehind =
      revision < before.revision ||
      (revision === before.revision && (places[i - 1]?.place ?? 0) > (places[i]?.place ?? 0));
    if (!isBehind) continue;
    const text = `${describeEvent(event)} came after ${describeEvent(before.event)}`;
    violations.push(watchViolation("watch-ordered", reading, { text, batch }));
  }
  return violations;
}

export function checkWatchUnique(reading: WatchAnalysis): readonly Violation[] {
  const violations: Violation[] = [];
  const places = eventPositionsOf(reading);
  for (const [i, { event, batch }] of reading.delivered.entries()) {
    if (!places[i]?.isRepeated) continue;
    const text = `${describeEvent(event)} came again`;
    violations.push(watchViolation("watch-unique", reading, { text, batch }));
  }
  return violations;
}

export function checkWatchAtomic(reading: WatchAnalysis): readonly Violation[] {
  const violations: Violation[] = [];
  const fault = (text: string, batch: WatchBatch): void => {
    violations.push(watchViolation("watch-atomic", reading, { text, batch }));
  };
  const first = new Map<number, WatchBatch>();
  const counts = new Map<WatchBatch, Map<number, number>>();
  for (const { revision, batch } of reading.delivered) {
    const known = first.get(revision);
    if (!known) first.set(revision, batch);
    const ofBatch = counts.get(batch) ?? new Map<number, number>();
    if (known && known !== batch && !ofBatch.has(revision)) {
      fault(`events of revision ${revision} came in more than one response`, batch);
    }
    ofBatch.set(revision, (ofBatch.get(revision) ?? 0) + 1);
    counts.set(batch, ofBatch);
  }
  for (const { revision, events } of reading.expected) {
    const batch = first.get(revision);
    const count = (batch && counts.get(batch)?.get(revision)) ?? 0;
    // If the stream broke between fragments, the rest may be missing.
    if (!batch?.isWhole || count === 0 || count >= events.length) continue;
    fault(`only ${count} of the ${events.length} events of revision ${revision} came`, batch);
  }
  return violations;
}

export function checkWatchFragments(reading: WatchAnalysis): readonly Violation[] {
  const { record } = reading;
  const violations: Violation[] = [];
  const fault = (text: string): void => {
    violations.push(watchViolation("watch-fragments", reading, { text }));
  };
  for (const [i, response] of record.responses.entries()) {
    if (!response.fragment) continue;
    if (!record.fragment) fault(`[${response.at}] a fragment, which nobody asked for`);
    if (response.events.length === 0) fault(`[${response.at}] a fragment without events`);
    const next = record.responses[i + 1];
    // A stream may break anywhere.
    if (next && next.events.length === 0) {
      fault(`[${next.at}] something else came between a fragment and the next one`);
    }
  }
  return violations;
}

interface EventPosition {
  /** The event's position within its revision. An unknown event comes first. */
  readonly place: number;
  /** Whether the event has arrived more often than the store made it. */
  readonly isRepeated: boolean;
}

/**
 * Returns the position of every delivered event. Identical events in one revision are assigned
 * positions in order.
 */
function eventPositionsOf({ store, delivered }: WatchAnalysis): readonly EventPosition[] {
  const counts = new Map<string, number>();
  return delivered.map(({ event, revision }) => {
    const name = `${revision} ${event.kind} ${keyOf(event)}`;
    const earlier = counts.get(name) ?? 0;
    counts.set(name, earlier + 1);
    const events = store.eventsOf(revision) ?? [];
    const places = events.flatMap((known, place) => (isSameEvent(known, event) ? [place] : []));
    const place = places[earlier] ?? places.at(-1) ?? -1;
    return { place, isRepeated: earlier >= Math.max(1, places.length) };
  });
}
