/**
 * Reassembles a watch's responses as a client does: combines fragments, and determines each
 * response's kind. Used by the watch checks, and to find a revision's events.
 */
import type { WatchAnswer, WatchRecord } from "../../history/history.ts";
import { ALL_KEYS, isInRange, type KeyRange } from "../model/key-range.ts";
import type { StoreEvent } from "../model/versioned-store.ts";

export interface WatchBatch {
  /** The moment of the last response (H1). */
  readonly at: number;
  readonly atMs: number;
  readonly kind: "created" | "canceled" | "events" | "bookmark";
  readonly headerRevision: number;
  readonly events: readonly StoreEvent[];
  /** False if the stream ended before the last fragment. */
  readonly isWhole: boolean;
  readonly canceled?: WatchAnswer["canceled"];
}

export function batchesOf({ responses }: WatchRecord): readonly WatchBatch[] {
  const batches: WatchBatch[] = [];
  let parts: WatchAnswer[] = [];
  for (const response of responses) {
    parts.push(response);
    if (response.fragment) continue;
    batches.push(batchOf(parts, { isWhole: true }));
    parts = [];
  }
  if (parts.length > 0) batches.push(batchOf(parts, { isWhole: false }));
  return batches;
}

export function rangeOfWatch({ key, rangeEnd }: WatchRecord): KeyRange {
  // In etcd, an empty key means the smallest possible key.
  return { key: key === "" ? "\0" : key, rangeEnd };
}

/** Whether the watch must see every event of these keys. */
export function coversAllEvents(record: WatchRecord, keys: Iterable<string>): boolean {
  if (record.filters.length > 0) return false;
  const range = rangeOfWatch(record);
  for (const key of keys) if (!isInRange(range, key)) return false;
  return true;
}

/**
 * Returns the first revision that the watch must deliver. This is the requested revision, or by
 * default the first revision after the watch was created. Returns undefined if the watch was never
 * created.
 */
export function firstRevisionOf(record: WatchRecord): number | undefined {
  const created = record.responses.find((response) => response.created);
  if (!created || created.canceled) return undefined;
  return record.startRevision > 0 ? record.startRevision : created.headerRevision + 1;
}

/** `m1's watch of a..b from 5 (client-2)`. */
export function describeWatch(record: WatchRecord): string {
  const { key, rangeEnd, startRevision, client, member } = record;
  const text = (name: string): string => JSON.stringify(name).slice(1, -1);
  const keys = rangeEnd === undefined ? text(key) : `${text(key)}..${text(rangeEnd)}`;
  const isAll = key === ALL_KEYS.key && rangeEnd === ALL_KEYS.rangeEnd;
  return `${client}'s watch of ${isAll ? "all keys" : keys} from ${startRevision} at ${member}`;
}

function batchOf(
  parts: readonly WatchAnswer[],
  { isWhole }: { readonly isWhole: boolean },
): WatchBatch {
  const last = parts.at(-1) as WatchAnswer; // Callers pass at least one response.
  const { at, atMs, headerRevision, canceled } = last;
  const events = parts.flatMap((part) => part.events);
  const kind = canceled
    ? "canceled"
    : last.created
      ? "created"
      : events.length > 0
        ? "events"
        : "bookmark";
  return {
    at,
    atMs,
    kind,
    headerRevision,
    events,
    isWhole,
    ...(canceled && { canceled }),
  };
}
