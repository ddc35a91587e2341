/**
 * Guarantees about the completeness of a watch's stream (etcd API guarantees, "Watch APIs":
 * Reliable, Resumable, Bookmarkable).
 *
 * Verified:
 * - `watch-reliable`: nothing is missing between two events. A watch that was waited for after the
 *   end of all faults has everything up to the last acknowledged write;
 * - `watch-resumable`: a watch from an old revision starts with the first event there, or is
 *   refused;
 * - `watch-bookmarkable`: a progress notification of revision r follows all events up to r, and its
 *   revision never decreases. No header is behind the events in its response (etcd #15220);
 * - `watch-start`: nothing precedes the response to the creation, and there is no event or progress
 *   of a revision before the requested one (etcd #20221). A watch from 0 starts after its creation.
 * Not verified: how soon events arrive; the content of gaps.
 */
import type { Violation } from "../../history/history.ts";
import { eventRevision } from "../../history/recording.ts";
import { describeOperation } from "../describe-operation.ts";
import { describeEvents } from "../model/compare-answers.ts";
import { type ExpectedEvents, watchViolation, type WatchAnalysis } from "./watch-reading.ts";

export function checkWatchReliable(reading: WatchAnalysis): readonly Violation[] {
  const { delivered, expected, record, lastWritten } = reading;
  const revisions = new Set(delivered.map(({ revision }) => revision));
  let [from, to] = [Number.POSITIVE_INFINITY, 0];
  for (const revision of revisions) {
    from = Math.min(from, revision);
    to = Math.max(to, revision);
  }
  const isOver = reading.batches.some(({ kind }) => kind === "canceled");
  if (record.reachedEnd && !isOver) to = Math.max(to, lastWritten);
  // A different guarantee covers events that are missing before the first delivered event.
  if (revisions.size === 0) from = 0;
  return expected
    .filter(({ revision }) => revision > from && revision <= to && !revisions.has(revision))
    .map((missing) =>
      watchViolation("watch-reliable", reading, {
        text: describeMissingRevision(missing, reading),
      }),
    );
}

export function checkWatchResumable(reading: WatchAnalysis): readonly Violation[] {
  const first = reading.delivered[0];
  if (!first) return [];
  return reading.expected
    .filter(({ revision }) => revision < first.revision)
    .map((missing) =>
      watchViolation("watch-resumable", reading, {
        text: describeMissingRevision(missing, reading),
        batch: first.batch,
      }),
    );
}

export function checkWatchBookmarkable(reading: WatchAnalysis): readonly Violation[] {
  const violations: Violation[] = [];
  let bookmark = 0;
  let place = 0;
  const delivered = new Set<number>();
  for (const batch of reading.batches) {
    const fault = (text: string): void => {
      violations.push(watchViolation("watch-bookmarkable", reading, { text, batch }));
    };
    const { headerRevision } = batch;
    if (batch.kind === "bookmark") {
      if (headerRevision < bookmark) fault(`progress fell from ${bookmark} to ${headerRevision}`);
      bookmark = Math.max(bookmark, headerRevision);
      for (let next = reading.expected[place]; next; next = reading.expected[++place]) {
        if (next.revision > headerRevision) break;
        if (delivered.has(next.revision)) continue;
        fault(
          `progress ${headerRevision} is ahead of events: ${describeMissingRevision(next, reading)}`,
        );
      }
    }
    const revisions = batch.events.map(eventRevision);
    for (const revision of revisions) {
      if (revision <= bookmark && !delivered.has(revision)) {
        fault(`an event of revision ${revision} came behind progress ${bookmark}`);
      }
      if (revision > headerRevision && batch.kind === "events") {
        fault(`an event of revision ${revision} came under a header of ${headerRevision}`);
      }
    }
    for (const revision of revisions) delivered.add(revision);
  }
  return violations;
}

export function checkWatchStart(reading: WatchAnalysis): readonly Violation[] {
  const { batches, first, record, delivered } = reading;
  const violations: Violation[] = [];
  const [answer] = batches;
  if (answer && answer.kind !== "created" && answer.kind !== "canceled") {
    const text = "something came before its creation was answered";
    violations.push(watchViolation("watch-start", reading, { text, batch: answer }));
  }
  for (const { revision, batch } of delivered) {
    if (first === undefined || revision >= first) continue;
    const text = `an event of revision ${revision} came, the first was to be ${first}`;
    violations.push(watchViolation("watch-start", reading, { text, batch }));
  }
  for (const batch of batches) {
    if (batch.kind !== "bookmark" || batch.headerRevision >= record.startRevision) continue;
    const text = `progress ${batch.headerRevision} was told before revision ${record.startRevision}`;
    violations.push(watchViolation("watch-start", reading, { text, batch }));
  }
  return violations;
}

function describeMissingRevision(
  { revision, events }: ExpectedEvents,
  { writers }: WatchAnalysis,
): string {
  const text = `revision ${revision} is missing: ${describeEvents(events)}`;
  const writer = writers.get(revision);
  return writer ? `${text}\n    ${describeOperation(writer)}` : text;
}
