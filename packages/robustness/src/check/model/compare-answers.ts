/** Compares answers, pairs and events, and describes the first difference. */
import type { KvPair, KvResponse, StepAnswer } from "../../history/history.ts";
import { describeKey } from "./key-range.ts";
import type { StoreEvent } from "./versioned-store.ts";

/** The first difference as "what: got, expected"; undefined if there is none. */
export function differenceOf(got: KvResponse, expected: KvResponse): string | undefined {
  if (got.kind !== expected.kind) return describeMismatch("kind", got.kind, expected.kind);
  const atRevision = describeIfDifferent("revision", got.revision, expected.revision);
  if (atRevision !== undefined) return atRevision;
  if (got.kind === "txn" && expected.kind === "txn") {
    return (
      describeIfDifferent("succeeded", got.succeeded, expected.succeeded) ??
      describeIfDifferent("number of answers", got.answers.length, expected.answers.length) ??
      firstDifference(got.answers, (answer, i) => {
        const wanted = expected.answers[i];
        const difference = wanted && differenceOf(answer, wanted);
        return difference === undefined ? undefined : `answer ${i + 1}: ${difference}`;
      })
    );
  }
  if (got.kind === "compact" || expected.kind === "compact") return undefined;
  if (got.kind === "txn" || expected.kind === "txn") return undefined;
  return stepDifference(got, expected);
}

export function isSamePair(a: KvPair | undefined, b: KvPair | undefined): boolean {
  if (!a || !b) return a === b;
  return (
    a.key === b.key &&
    a.value === b.value &&
    a.modRevision === b.modRevision &&
    a.createRevision === b.createRevision &&
    a.version === b.version &&
    (a.lease ?? "0") === (b.lease ?? "0")
  );
}

/** Compares two events without their `prevKv`. */
export function isSameEvent(a: StoreEvent, b: StoreEvent): boolean {
  if (a.kind === "put") return b.kind === "put" && isSamePair(a.kv, b.kv);
  return b.kind === "delete" && a.key === b.key && a.modRevision === b.modRevision;
}

export function areSameEvents(a: readonly StoreEvent[], b: readonly StoreEvent[]): boolean {
  // Both arrays have the same length.
  return a.length === b.length && a.every((event, i) => isSameEvent(event, b[i] as StoreEvent));
}

export function describePair(pair: KvPair | undefined): string {
  if (!pair) return "nothing";
  const { key, value, modRevision, createRevision, version, lease } = pair;
  const leased = lease === undefined || lease === "0" ? "" : ` lease ${lease}`;
  return `${describeKey(key)}="${value}" (mod ${modRevision} create ${createRevision} version ${version}${leased})`;
}

export function describeEvent(event: StoreEvent): string {
  if (event.kind === "put") return `put ${describePair(event.kv)}`;
  return `delete ${describeKey(event.key)} (mod ${event.modRevision})`;
}

export function describeEvents(events: readonly StoreEvent[] | undefined): string {
  if (!events) return "unknown";
  return events.length === 0 ? "nothing" : events.map(describeEvent).join(", ");
}

function stepDifference(got: StepAnswer, expected: StepAnswer): string | undefined {
  const atRevision = describeIfDifferent("revision", got.revision, expected.revision);
  if (got.kind === "range" && expected.kind === "range") {
    return (
      atRevision ??
      describeIfDifferent("count", got.count, expected.count) ??
      describeIfDifferent("more", got.more, expected.more) ??
      pairsDifference("kvs", got.kvs, expected.kvs)
    );
  }
  if (got.kind === "put" && expected.kind === "put") {
    if (isSamePair(got.prevKv, expected.prevKv)) return atRevision;
    return describeMismatch("prev_kv", describePair(got.prevKv), describePair(expected.prevKv));
  }
  if (got.kind === "delete" && expected.kind === "delete") {
    return (
      atRevision ??
      describeIfDifferent("deleted", got.deleted, expected.deleted) ??
      pairsDifference("prev_kvs", got.prevKvs, expected.prevKvs)
    );
  }
  return describeMismatch("kind", got.kind, expected.kind);
}

function pairsDifference(
  what: string,
  got: readonly KvPair[],
  expected: readonly KvPair[],
): string | undefined {
  return (
    firstDifference(expected, (pair, i) =>
      isSamePair(got[i], pair)
        ? undefined
        : describeMismatch(what, describePair(got[i]), describePair(pair)),
    ) ?? describeIfDifferent(`number of ${what}`, got.length, expected.length)
  );
}

function describeIfDifferent<T extends string | number | boolean>(
  what: string,
  got: T,
  expected: T,
): string | undefined {
  return got === expected ? undefined : describeMismatch(what, String(got), String(expected));
}

function describeMismatch(what: string, got: string, expected: string): string {
  return `${what}: ${got}, expected ${expected}`;
}

function firstDifference<T>(
  items: readonly T[],
  find: (item: T, index: number) => string | undefined,
): string | undefined {
  for (const [i, item] of items.entries()) {
    const found = find(item, i);
    if (found !== undefined) return found;
  }
  return undefined;
}
