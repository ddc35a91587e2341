/**
 * The model's memory: all versions of all keys, derived from the events of all revisions. The state
 * at any revision can be read. Compaction has no effect here.
 *
 * A revision whose events nobody saw is a gap. The keys that it may have changed are uncertain
 * until a later event. Callers can ask whether a value is certain, and must not use an uncertain
 * one for a check.
 *
 * V1 revisions are appended one after the other, without holes.
 * V2 a key's versions are ordered by revision. If one revision changes a key several times, the
 * last change counts.
 */
import { compareText } from "@sagong/base";
import type { KvPair, WatchEvent } from "../../history/history.ts";
import { isInRange, type KeyRange } from "./key-range.ts";

/** An event of a revision. `prevKv` is not used. */
export type StoreEvent = WatchEvent;

export interface RevisionEvent {
  readonly revision: number;
  readonly event: StoreEvent;
}

interface Version {
  readonly revision: number;
  /** Undefined if the key was deleted. */
  readonly pair: KvPair | undefined;
}

/** The store's revision before its first write. */
export const FIRST_REVISION = 1;

export class VersionedStore {
  readonly #versions = new Map<string, Version[]>();
  /** All keys that have existed, or may have existed, in order. */
  readonly #keys: string[];
  readonly #events: (readonly StoreEvent[] | undefined)[] = [];
  readonly #gaps: number[] = [];

  /** `keys` must contain all keys that anyone may have written. */
  constructor(keys: Iterable<string>) {
    this.#keys = [...new Set(keys)].toSorted(compareText);
    for (const key of this.#keys) this.#versions.set(key, []);
  }

  get lastRevision(): number {
    return FIRST_REVISION + this.#events.length;
  }

  get gaps(): readonly number[] {
    return this.#gaps;
  }

  /** Appends the next revision. `events` is undefined if nobody knows them. */
  append(events: readonly StoreEvent[] | undefined): void {
    this.#events.push(events);
    const revision = this.lastRevision;
    if (!events) {
      this.#gaps.push(revision);
      return;
    }
    for (const event of events) {
      const version = { revision, pair: event.kind === "put" ? event.kv : undefined };
      const key = keyOf(event);
      const versions = this.#versions.get(key);
      if (versions) versions.push(version);
      else this.#add(key, version);
    }
  }

  /** The events of a revision, in order; undefined for a gap or a revision that does not exist. */
  eventsOf(revision: number): readonly StoreEvent[] | undefined {
    return this.#events[revision - FIRST_REVISION - 1];
  }

  /** The events of the keys with `prefix` that follow the revision `after`, in order. */
  eventsIn(prefix: string, after: number = FIRST_REVISION): readonly RevisionEvent[] {
    const found: RevisionEvent[] = [];
    for (let revision = after + 1; revision <= this.lastRevision; revision++) {
      for (const event of this.eventsOf(revision) ?? []) {
        if (keyOf(event).startsWith(prefix)) found.push({ revision, event });
      }
    }
    return found;
  }

  get(key: string, revision: number): KvPair | undefined {
    return this.#versionOf(key, revision)?.pair;
  }

  isCertain(key: string, revision: number): boolean {
    if (this.#gaps.length === 0) return true;
    const known = this.#versionOf(key, revision)?.revision ?? FIRST_REVISION;
    const gap = this.#gaps[binarySearch(this.#gaps.length, (i) => this.#gapAt(i) > revision) - 1];
    return gap === undefined || gap < known;
  }

  /** All keys in the range that have ever existed, in order. */
  keysIn(range: KeyRange): readonly string[] {
    const { rangeEnd } = range;
    if (rangeEnd === undefined || rangeEnd === "") {
      return this.#versions.has(range.key) ? [range.key] : [];
    }
    const found: string[] = [];
    for (let i = this.#keyIndexOf(range.key); i < this.#keys.length; i++) {
      const key = this.#keys[i] as string; // The loop keeps the index in range.
      if (!isInRange(range, key)) break;
      found.push(key);
    }
    return found;
  }

  #versionOf(key: string, revision: number): Version | undefined {
    const versions = this.#versions.get(key);
    if (!versions) return undefined;
    // The binary search keeps the index in range.
    const at = (place: number): number => (versions[place] as Version).revision;
    return versions[binarySearch(versions.length, (place) => at(place) > revision) - 1];
  }

  #gapAt(place: number): number {
    return this.#gaps[place] as number; // The search keeps the index in range.
  }

  #add(key: string, version: Version): void {
    this.#versions.set(key, [version]);
    this.#keys.splice(this.#keyIndexOf(key), 0, key);
  }

  /** The position of the first key that is not below `key`. */
  #keyIndexOf(key: string): number {
    const at = (place: number): string => this.#keys[place] as string; // The search keeps the index in range.
    return binarySearch(this.#keys.length, (place) => at(place) >= key);
  }
}

/**
 * Binary search: the first of `count` positions for which `isSo` is true, or `count` if there is
 * none. `isSo` must also be true for all later positions.
 */
function binarySearch(count: number, isSo: (place: number) => boolean): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isSo(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export function keyOf(event: StoreEvent): string {
  return event.kind === "put" ? event.kv.key : event.key;
}
