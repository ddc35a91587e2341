/** A watch together with its expected events. All watch checks take this as input. */
import type { Operation, Violation, WatchRecord } from "../../history/history.ts";
import { eventRevision } from "../../history/recording.ts";
import type { CheckContext } from "../check-context.ts";
import { isInRange } from "../model/key-range.ts";
import { keyOf, type StoreEvent, type VersionedStore } from "../model/versioned-store.ts";
import {
  batchesOf,
  describeWatch,
  firstRevisionOf,
  rangeOfWatch,
  type WatchBatch,
} from "./watch-batches.ts";

export interface WatchAnalysis {
  readonly record: WatchRecord;
  readonly batches: readonly WatchBatch[];
  /** The first revision that the watch must deliver; undefined if it was never created. */
  readonly first: number | undefined;
  /** The delivered events, in the order of their arrival. */
  readonly delivered: readonly DeliveredEvent[];
  /**
   * The revisions that have events for this watch, in order. The list runs from `first` to the last
   * revision that the watch can be expected to deliver. Gaps are omitted.
   */
  readonly expected: readonly ExpectedEvents[];
  readonly store: VersionedStore;
  /** The acknowledged write of each revision. */
  readonly writers: ReadonlyMap<number, Operation>;
  /**
   * The revision of the last acknowledged write. Nobody waited for later events, which come from
   * expired leases.
   */
  readonly lastWritten: number;
  /** All requests to compact that may have been executed. */
  readonly compactions: readonly Operation[];
  readonly context: CheckContext;
}

export interface DeliveredEvent {
  readonly event: WatchRecord["responses"][number]["events"][number];
  readonly revision: number;
  readonly batch: WatchBatch;
}

export interface ExpectedEvents {
  readonly revision: number;
  readonly events: readonly StoreEvent[];
}

export function analyzeWatch(
  record: WatchRecord,
  surroundings: Pick<
    WatchAnalysis,
    "store" | "writers" | "lastWritten" | "compactions" | "context"
  >,
): WatchAnalysis {
  const batches = batchesOf(record);
  const first = firstRevisionOf(record);
  const delivered = batches.flatMap((batch) =>
    batch.events.map((event) => ({ event, revision: eventRevision(event), batch })),
  );
  const { store, lastWritten } = surroundings;
  // Long runs have many short watches, so each watch is compared only with the revisions from its
  // lifetime.
  let last = record.reachedEnd ? lastWritten : 0;
  for (const { headerRevision } of batches) last = Math.max(last, headerRevision);
  for (const { revision } of delivered) last = Math.max(last, revision);
  const expected = first === undefined ? [] : expectedEventsOf(record, { first, last }, store);
  return { record, batches, first, delivered, expected, ...surroundings };
}

/** The events that the watch must deliver. */
function filterWatchedEvents(
  record: WatchRecord,
  events: readonly StoreEvent[],
): readonly StoreEvent[] {
  const range = rangeOfWatch(record);
  return events.filter(
    (event) => isInRange(range, keyOf(event)) && !record.filters.includes(event.kind),
  );
}

export function watchViolation(
  guarantee: string,
  { record, batches }: WatchAnalysis,
  { text, batch }: { readonly text: string; readonly batch?: WatchBatch | undefined },
): Violation {
  const at = batch ? ` [${batch.at}]` : "";
  // A missing event is noticed at the end.
  const atMs = (batch ?? batches.at(-1))?.atMs;
  return {
    guarantee,
    text: `${describeWatch(record)}${at}: ${text}`,
    ...(atMs !== undefined && { atMs }),
  };
}

function expectedEventsOf(
  record: WatchRecord,
  { first, last }: { readonly first: number; readonly last: number },
  store: VersionedStore,
): ExpectedEvents[] {
  const expected: ExpectedEvents[] = [];
  const end = Math.min(last, store.lastRevision);
  for (let revision = Math.max(2, first); revision <= end; revision++) {
    const events = filterWatchedEvents(record, store.eventsOf(revision) ?? []);
    if (events.length > 0) expected.push({ revision, events });
  }
  return expected;
}
