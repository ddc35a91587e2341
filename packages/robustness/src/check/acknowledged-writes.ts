/**
 * Durability: acknowledged writes stay.
 *
 * Verified, `no-acknowledged-write-lost`:
 * - no write has taken the revision of another acknowledged write;
 * - a watch over all keys that delivered older and newer events also delivered the events of every
 *   acknowledged write, with its revision (watch/ checks that each watch delivers them);
 * - at the end every member holds exactly the pairs that follow from the events (`finalStates`),
 *   each with its revisions, version and lease.
 * Not verified: that writes with an unknown outcome took effect; anything after the last revision
 * that a watch or a final state reached; anything that depends on a gap.
 */
import { addToGroup } from "@sagong/base";
import type { History, Operation, Violation, WatchRecord } from "../history/history.ts";
import { eventRevision } from "../history/recording.ts";
import type { CheckContext, FinalState } from "./check-context.ts";
import { describeOperation } from "./describe-operation.ts";
import { describeEvents, describePair, isSameEvent, isSamePair } from "./model/compare-answers.ts";
import { evaluate } from "./model/evaluate.ts";
import { ALL_KEYS } from "./model/key-range.ts";
import type { StoreEvent } from "./model/versioned-store.ts";
import { hasWritten, type StoreSequence } from "./store-sequence.ts";
import { rangeOfWatch } from "./watch/watch-batches.ts";

const GUARANTEE = "no-acknowledged-write-lost";

export function checkAcknowledgedWrites(
  { operations, watches }: Pick<History, "operations" | "watches">,
  sequence: StoreSequence,
  { finalStates = [] }: Pick<CheckContext, "finalStates"> = {},
): readonly Violation[] {
  return [
    ...checkReplaced(operations, sequence),
    ...checkDelivered(watches, sequence),
    ...finalStates.flatMap((state) => checkFinalState(state, sequence)),
  ];
}

function checkReplaced(
  operations: readonly Operation[],
  { writers }: StoreSequence,
): readonly Violation[] {
  return operations.flatMap((operation) => {
    const { outcome } = operation;
    if (outcome.kind !== "answered" || !hasWritten(outcome.response)) return [];
    const { revision } = outcome.response;
    const other = writers.get(revision);
    if (!other || other === operation) return [];
    const both = [other, operation].map((one) => `\n    ${describeOperation(one)}`).join("");
    const text = `Revision ${revision} was acknowledged twice, so one of these writes is lost:`;
    return durabilityViolation(text + both, operation);
  });
}

function checkDelivered(
  watches: readonly WatchRecord[],
  { store, writers }: StoreSequence,
): readonly Violation[] {
  const ofAll = watches.flatMap((watch) => eventsSeenBy(watch) ?? []);
  const violations: Violation[] = [];
  for (const [revision, writer] of writers) {
    const seen = ofAll.filter(({ first, last }) => revision > first && revision < last);
    if (seen.length === 0 || writer.request.kind === "compact") continue;
    const { events, isCertain } = evaluate(store, revision - 1, writer.request);
    const delivered = seen.map(({ events: byRevision }) => byRevision.get(revision) ?? []);
    const isThere = delivered.some((of) =>
      events.every((event) => of.some((other) => isSameEvent(other, event))),
    );
    if (!isCertain || isThere) continue;
    const instead = delivered.find((of) => of.length > 0);
    const what = instead ? describeEvents(instead) : "nothing";
    const text = `Watches over all keys had ${what} at revision ${revision}; acknowledged was`;
    violations.push(durabilityViolation(`${text}\n    ${describeOperation(writer)}`, writer));
  }
  return violations;
}

interface ObservedRevisions {
  /**
   * Revisions of the first and the last event. The last revision may be incomplete if its fragments
   * were still arriving.
   */
  readonly first: number;
  readonly last: number;
  readonly events: ReadonlyMap<number, readonly StoreEvent[]>;
}

/** The events of a watch; undefined if it does not cover all keys. */
function eventsSeenBy(watch: WatchRecord): ObservedRevisions | undefined {
  const { key, rangeEnd } = rangeOfWatch(watch);
  const isOfAll = key === ALL_KEYS.key && rangeEnd === ALL_KEYS.rangeEnd;
  if (!isOfAll || watch.filters.length > 0) return undefined;
  const byRevision = new Map<number, StoreEvent[]>();
  let [first, last] = [Infinity, 0];
  for (const event of watch.responses.flatMap(({ events }) => events)) {
    const revision = eventRevision(event);
    first = Math.min(first, revision);
    last = Math.max(last, revision);
    addToGroup(byRevision, revision, event);
  }
  return { first, last, events: byRevision };
}

function checkFinalState(
  { member, revision, kvs }: FinalState,
  { store, writers }: StoreSequence,
): readonly Violation[] {
  const violations: Violation[] = [];
  const held = new Map(kvs.map((kv) => [kv.key, kv]));
  for (const key of new Set([...store.keysIn(ALL_KEYS), ...held.keys()])) {
    if (!store.isCertain(key, revision)) continue;
    const expected = store.get(key, revision);
    const got = held.get(key);
    if (isSamePair(got, expected)) continue;
    const writer = expected && writers.get(expected.modRevision);
    const text =
      `${member} ends at revision ${revision} with ${describePair(got)} ` +
      `under ${key}, expected ${describePair(expected)}`;
    violations.push(
      durabilityViolation(writer ? `${text}\n    ${describeOperation(writer)}` : text, writer),
    );
  }
  return violations;
}

function durabilityViolation(text: string, writer: Operation | undefined): Violation {
  const atMs = writer?.returnedMs;
  return { guarantee: GUARANTEE, text, ...(atMs !== undefined && { atMs }) };
}
