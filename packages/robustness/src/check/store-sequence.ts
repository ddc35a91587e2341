/**
 * Derives the events of each revision from all available sources. All other checks of a history use
 * the result.
 *
 * The best source for the events of a revision is used, in this order:
 * 1. an observer inside the store (`CheckContext.events`);
 * 2. the write that was acknowledged with this revision, evaluated on the state before it;
 * 3. a watch over all keys that delivered it (by H2 the values show who wrote them);
 * 4. a value of this revision that anyone read, if its writer does not know the outcome.
 * A revision without a source is a gap. In a shared store, a revision that a watch over all keys has
 * passed without an event belongs to another program, and has no events here.
 *
 * Verified here:
 * - no two acknowledged writes have the same revision;
 * - there are no more revisions than requests for them;
 * - the effect of an acknowledged write equals the observer's events (1 compared to 2);
 * - every revision has a source, unless gaps are tolerated.
 * Not verified here: linearizability.ts checks whether the sequence explains the history, and
 * watch/ checks whether watches deliver it.
 */
import { addToGroup } from "@sagong/base";
import type {
  History,
  KvPair,
  KvResponse,
  Operation,
  Violation,
  WatchRecord,
} from "../history/history.ts";
import { eventRevision } from "../history/recording.ts";
import type { CheckContext } from "./check-context.ts";
import { describeOperation } from "./describe-operation.ts";
import { areSameEvents, describeEvents } from "./model/compare-answers.ts";
import { evaluate } from "./model/evaluate.ts";
import { FIRST_REVISION, type StoreEvent, VersionedStore } from "./model/versioned-store.ts";
import { putKeysOf, putValuesOf } from "./request-effects.ts";
import {
  batchesOf,
  coversAllEvents,
  describeWatch,
  firstRevisionOf,
} from "./watch/watch-batches.ts";

/** Limits the revisions of other programs, so that an absurd revision cannot exhaust the memory. */
const FOREIGN_REVISIONS_MAX = 20_000_000;
const NO_EVENTS: readonly StoreEvent[] = [];

export interface StoreSequence {
  readonly store: VersionedStore;
  /** Maps each revision to the write that was acknowledged with that revision. */
  readonly writers: ReadonlyMap<number, Operation>;
  readonly violations: readonly Violation[];
}

export function sequenceOf(history: History, context: CheckContext = {}): StoreSequence {
  const violations: Violation[] = [];
  const writers = writersOf(history, violations);
  const keys = new Set(history.operations.flatMap(({ request }) => putKeysOf(request)));
  const witnesses: EventSources = {
    observed: context.events ?? new Map(),
    writers,
    watched: watchedEvents(history.watches, keys),
    read: unknownWriters(history),
    passed: context.isShared ? passedRevisions(history.watches, keys) : [],
  };
  const store = new VersionedStore(keys);
  const last = lastRevisionOf(history, context, violations);
  for (let revision = FIRST_REVISION + 1; revision <= last; revision++) {
    store.append(eventsAt(revision, store, witnesses));
  }
  violations.push(...checkObserved(store, witnesses));
  if (context.toleratesGaps !== true && store.gaps.length > 0) {
    const text = `Nobody saw what was done by ${formatRevisionRanges(store.gaps)}: it cannot be judged`;
    violations.push({ guarantee: "history-complete", text });
  }
  return { store, writers, violations };
}

/** Whether the request created a revision. If so, the response contains that revision. */
export function hasWritten(response: KvResponse): boolean {
  switch (response.kind) {
    case "put":
      return true;
    case "delete":
      return response.deleted > 0;
    case "txn":
      return response.answers.some(hasWritten);
    default:
      return false;
  }
}

/** Formats revisions: `revisions 3, 7 to 9`. */
function formatRevisionRanges(revisions: readonly number[]): string {
  const ranges: [number, number][] = [];
  for (const revision of revisions) {
    const last = ranges.at(-1);
    if (last?.[1] === revision - 1) last[1] = revision;
    else ranges.push([revision, revision]);
  }
  return `revisions ${ranges.map(([from, to]) => (from === to ? from : `${from} to ${to}`)).join(", ")}`;
}

type RevisionRange = readonly [first: number, last: number];

interface EventSources {
  readonly observed: ReadonlyMap<number, readonly StoreEvent[]>;
  readonly writers: ReadonlyMap<number, Operation>;
  readonly watched: ReadonlyMap<number, readonly StoreEvent[]>;
  readonly read: ReadonlyMap<number, Operation>;
  readonly passed: readonly RevisionRange[];
}

function eventsAt(
  revision: number,
  store: VersionedStore,
  { observed, writers, watched, read, passed }: EventSources,
): readonly StoreEvent[] | undefined {
  const seen = observed.get(revision);
  if (seen) return seen;
  const events =
    eventsOf(writers.get(revision), store) ??
    watched.get(revision) ??
    eventsOf(read.get(revision), store);
  if (events || writers.has(revision)) return events;
  const isPassed = passed.some(([first, last]) => first <= revision && revision < last);
  return isPassed ? NO_EVENTS : undefined;
}

/** For each watch over all keys, the revisions from its start to its last event. */
function passedRevisions(
  watches: readonly WatchRecord[],
  keys: ReadonlySet<string>,
): readonly RevisionRange[] {
  return watches.flatMap((watch): RevisionRange[] => {
    const first = firstRevisionOf(watch);
    const last = watch.responses.findLast(({ events }) => events.length > 0)?.events.at(-1);
    if (first === undefined || !last || !coversAllEvents(watch, keys)) return [];
    return [[first, eventRevision(last)]];
  });
}

/**
 * Returns the events that `operation` would produce as the next revision. Returns undefined if the
 * events are uncertain or there are none.
 */
function eventsOf(
  operation: Operation | undefined,
  store: VersionedStore,
): readonly StoreEvent[] | undefined {
  if (!operation || operation.request.kind === "compact") return undefined;
  const { events, isCertain } = evaluate(store, store.lastRevision, operation.request);
  return isCertain && events.length > 0 ? events : undefined;
}

function writersOf(history: History, violations: Violation[]): ReadonlyMap<number, Operation> {
  const writers = new Map<number, Operation>();
  for (const operation of history.operations) {
    const { outcome } = operation;
    if (outcome.kind !== "answered" || !hasWritten(outcome.response)) continue;
    const { revision } = outcome.response;
    const other = writers.get(revision);
    if (other) {
      const both = [other, operation].map((one) => `\n    ${describeOperation(one)}`).join("");
      violations.push(
        linearizabilityViolation(`Two writes have revision ${revision}:${both}`, operation),
      );
    } else {
      writers.set(revision, operation);
    }
  }
  return writers;
}

/**
 * Returns the events delivered by watches over all keys, by revision. If several watches delivered
 * a revision, the first watch wins.
 */
function watchedEvents(
  watches: readonly WatchRecord[],
  keys: ReadonlySet<string>,
): ReadonlyMap<number, readonly StoreEvent[]> {
  const watched = new Map<number, readonly StoreEvent[]>();
  for (const watch of watches) {
    if (!coversAllEvents(watch, keys)) continue;
    const own = new Map<number, StoreEvent[]>();
    for (const { events, isWhole } of batchesOf(watch)) {
      if (!isWhole) continue;
      for (const event of events) {
        const revision = eventRevision(event);
        addToGroup(own, revision, event);
      }
    }
    for (const [revision, events] of own) {
      if (!watched.has(revision)) watched.set(revision, events);
    }
  }
  return watched;
}

/**
 * Maps the revision of each value that anyone read to the request that wrote it. Includes only
 * requests with an unknown outcome.
 */
function unknownWriters({ operations, watches }: History): ReadonlyMap<number, Operation> {
  const owners = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.outcome.kind !== "unknown") continue;
    for (const value of putValuesOf(operation.request)) owners.set(value, operation);
  }
  const writers = new Map<number, Operation>();
  const note = ({ value, modRevision }: KvPair): void => {
    const owner = owners.get(value);
    if (owner) writers.set(modRevision, owner);
  };
  for (const { outcome } of operations) {
    if (outcome.kind === "answered") for (const pair of pairsIn(outcome.response)) note(pair);
  }
  for (const { responses } of watches) {
    for (const { events } of responses) {
      for (const event of events) if (event.kind === "put") note(event.kv);
    }
  }
  return writers;
}

function lastRevisionOf(
  history: History,
  { events = new Map(), isShared }: CheckContext,
  violations: Violation[],
): number {
  const { operations, watches, leases } = history;
  const writes = operations.filter(
    ({ request: { kind } }) => kind !== "range" && kind !== "compact",
  );
  // Each write makes at most one revision, and so does each expired lease.
  let last = FIRST_REVISION;
  for (const revision of events.keys()) last = Math.max(last, revision);
  const foreign = isShared ? FOREIGN_REVISIONS_MAX : 0;
  const most = Math.max(FIRST_REVISION + writes.length + leases.length + foreign, last);
  const reach = (revision: number, who: () => { text: string; atMs: number | undefined }): void => {
    if (revision > most) {
      const { text, atMs } = who();
      const sentence = `Revision ${revision} is more than the ${most} that anybody asked for:`;
      violations.push({
        guarantee: "linearizable",
        text: `${sentence}\n    ${text}`,
        ...(atMs !== undefined && { atMs }),
      });
    }
    last = Math.min(most, Math.max(last, revision));
  };
  for (const operation of operations) {
    const { outcome, returnedMs } = operation;
    if (outcome.kind !== "answered") continue;
    reach(outcome.response.revision, () => ({
      text: describeOperation(operation),
      atMs: returnedMs,
    }));
  }
  for (const watch of watches) {
    for (const { headerRevision, events: delivered, atMs } of watch.responses) {
      const revision = Math.max(headerRevision, ...delivered.map(eventRevision));
      reach(revision, () => ({ text: describeWatch(watch), atMs }));
    }
  }
  return last;
}

function checkObserved(store: VersionedStore, { observed, writers }: EventSources): Violation[] {
  const violations: Violation[] = [];
  for (const [revision, events] of observed) {
    const writer = writers.get(revision);
    if (!writer || writer.request.kind === "compact") continue;
    const { events: expected, isCertain } = evaluate(store, revision - 1, writer.request);
    if (!isCertain || areSameEvents(events, expected)) continue;
    const text =
      `Revision ${revision} did not do what was acknowledged: ${describeEvents(events)}` +
      `\n    ${describeOperation(writer)}`;
    violations.push(linearizabilityViolation(text, writer));
  }
  return violations;
}

export function linearizabilityViolation(
  text: string,
  { returnedMs, calledMs }: Operation,
): Violation {
  return { guarantee: "linearizable", text, atMs: returnedMs ?? calledMs };
}

function pairsIn(response: KvResponse): readonly KvPair[] {
  switch (response.kind) {
    case "range":
      return response.kvs;
    case "put":
      return response.prevKv ? [response.prevKv] : [];
    case "delete":
      return response.prevKvs;
    case "txn":
      return response.answers.flatMap(pairsIn);
    case "compact":
      return [];
  }
}
