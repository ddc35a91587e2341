/** Known bugs of etcd in watches. */
import { EventType } from "@sagong/kv/client";
import { isDeepStrictEqual } from "node:util";
import type { ReadableState } from "../readable-state.ts";
import { differingParts, isObjectOrArray } from "../step.ts";
import type { KnownBug } from "./known-bug.ts";

export const WATCH_BUGS: readonly KnownBug[] = [
  {
    name: "etcd 3.4 takes a watch from a negative revision",
    goneIn: 5,
    endsProgram: true,
    isMet: ({ step }) => step?.kind === "watch" && step.request.startRevision < 0,
  },
  {
    // etcd starts the watch before it records `prev_kv`. This race shows only on a busy machine.
    name: "etcd sends the first events of a new watch without their previous pairs",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) => lacksAllPreviousPairs(ours, theirs),
  },
  {
    name: "a watch from the compacted revision misses a put that the same transaction has deleted",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) => lacksOldestEvents(ours, theirs, isUndonePut),
  },
  {
    name: "a watch from the compacted revision misses a deletion (its issues 18089, 19179)",
    goneIn: 5,
    isMet: ({ ours, theirs }) =>
      lacksOldestEvents(ours, theirs, (event, all) => isDeletion(event) || isUndonePut(event, all)),
  },
];

/**
 * Whether the only difference between two readable states is that all of etcd's events lack their
 * previous key-value pairs.
 */
function lacksAllPreviousPairs(ours: unknown, theirs: unknown): boolean {
  if (!isObjectOrArray(ours) || !Array.isArray(ours["events"])) return false;
  const state = ours as unknown as ReadableState;
  // The events of the compacted revision must not have a previous pair.
  const isRight = state.events.every(
    ({ kv, prevKv }) => kv.modRevision > state.compactRevision || !prevKv,
  );
  const events = state.events.map((event) => ({ ...event, prevKv: undefined }));
  return isRight && differingParts({ ...state, events }, theirs).length === 0;
}

/**
 * Whether all watches sent the same events, except for some in the first revision that each of them
 * reported. `mayBeLost` also gets all events of the watch.
 */
function lacksOldestEvents(
  ours: unknown,
  theirs: unknown,
  mayBeLost: (event: unknown, all: readonly unknown[]) => boolean,
): boolean {
  if (isDeepStrictEqual(ours, theirs)) return true;
  if (typeof ours !== "object" || typeof theirs !== "object" || !ours || !theirs) return false;
  if (Array.isArray(ours) && Array.isArray(theirs) && ours.length > theirs.length) {
    const revision = pairOf(ours[0])?.["modRevision"];
    const isLost = (event: unknown): boolean =>
      revision !== undefined &&
      pairOf(event)?.["modRevision"] === revision &&
      mayBeLost(event, ours) &&
      !theirs.some((one) => isDeepStrictEqual(one, event));
    return isDeepStrictEqual(
      ours.filter((event) => !isLost(event)),
      theirs,
    );
  }
  const wanted = new Map(Object.entries(theirs));
  const fields = Object.entries(ours);
  return (
    fields.length === wanted.size &&
    fields.every(([name, field]) => lacksOldestEvents(field, wanted.get(name), mayBeLost))
  );
}

function isDeletion(event: unknown): boolean {
  return isObjectOrArray(event) && event["type"] === EventType.DELETE;
}

/**
 * Whether a put's key is deleted in the same revision. A watch that filters out deletions cannot
 * show this.
 */
function isUndonePut(event: unknown, all: readonly unknown[]): boolean {
  const deletions = all.filter(isDeletion).map(pairOf);
  const { key, modRevision } = pairOf(event) ?? {};
  const isUndone = deletions.some(
    (kv) => kv?.["key"] === key && kv?.["modRevision"] === modRevision,
  );
  return !isDeletion(event) && (isUndone || deletions.length === 0);
}

function pairOf(event: unknown): Readonly<Record<string, unknown>> | undefined {
  const kv = isObjectOrArray(event) ? event["kv"] : undefined;
  return isObjectOrArray(kv) ? kv : undefined;
}
