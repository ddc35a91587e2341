/**
 * Reads the changes that the store has not compacted, with a watch that stops at the current
 * revision.
 */
import { ApiError } from "@sagong/api";
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import { CompactedError, EventType } from "@sagong/kv/client";
import { STORE_ROOT } from "../storage/key-path.ts";
import type { PastDependencies } from "./past.ts";
import type { RecordedChange } from "./record-codec.ts";

const PROGRESS_POLL_MS = 20;
const TIMEOUT_MS = 10_000;
/** The time to wait for late events if the etcd version reports progress too early. */
const LATE_EVENTS_MS = 250;

export type FollowedKeys =
  | { readonly key: string }
  /** Watches only deletions below a prefix, because there may be many other changes. */
  | { readonly deletedBelow: string }
  | KeyRange;

/** The keys from `from` to just before `until`. */
export interface KeyRange {
  readonly from: string;
  readonly until: string;
}

export interface RevisionRange {
  /**
   * The revision before the first change. If the store has compacted this revision, the changes
   * begin later.
   */
  readonly after: number;
  /** The revision of the last change, or any later revision that the store has reached. */
  readonly to: number;
  /** Filters the changes as they arrive. By default, all changes are kept. */
  readonly keep?: (changes: readonly RecordedChange[]) => RecordedChange[];
}

type FollowDependencies = Pick<PastDependencies, "store" | "clock" | "supportsProgressRequests">;

/** Returns the changes, oldest first. */
export async function readChangesInRange(
  keys: FollowedKeys,
  range: RevisionRange,
  dependencies: FollowDependencies,
): Promise<readonly RecordedChange[]> {
  try {
    return await collectChangesByWatch(keys, range, dependencies);
  } catch (error) {
    if (!(error instanceof CompactedError)) throw error;
    return collectChangesByWatch(keys, { ...range, after: error.compactRevision }, dependencies);
  }
}

async function collectChangesByWatch(
  keys: FollowedKeys,
  { after, to, keep }: RevisionRange,
  { store, clock, supportsProgressRequests }: FollowDependencies,
): Promise<readonly RecordedChange[]> {
  let found: RecordedChange[] = [];
  if (to <= after) return found;
  const lateMs = (await supportsProgressRequests()) ? 0 : LATE_EVENTS_MS;
  let toldMs: number | undefined;
  const ending = new AbortController();
  const watch = store.watch({
    ...watchedKeys(keys),
    // A compaction at `after + 1` keeps the events of that revision, but not their previous values.
    startRevision: Math.max(1, after),
    prevKv: true,
    progressNotify: true,
    signal: ending.signal,
  });
  const untilMs = clock.monotonicMs() + TIMEOUT_MS;
  const ask = (): void => {
    if (clock.monotonicMs() > untilMs) ending.abort(new ApiError("Timeout", "the store is slow"));
    watch.requestProgress();
    timer = clock.schedule(PROGRESS_POLL_MS, ask);
  };
  let timer = clock.schedule(0, ask);
  try {
    for await (const batch of watch) {
      for (const { type, kv, prevKv } of batch.events) {
        if (!kv || kv.modRevision <= after || kv.modRevision > to) continue;
        if (type === EventType.DELETE && !prevKv) continue;
        const before = prevKv && { bytes: prevKv.value, version: prevKv.modRevision };
        const key = decodeUtf8(kv.key).slice(STORE_ROOT.length);
        found.push({ key, version: kv.modRevision, before });
      }
      if (found.at(-1)?.version === to) return found;
      if (keep) found = keep(found);
      if (batch.revision < to) continue;
      toldMs ??= clock.monotonicMs();
      if (clock.monotonicMs() - toldMs >= lateMs) return found;
    }
    throw ending.signal.reason;
  } finally {
    timer.cancel();
    ending.abort(new Error("read"));
  }
}

function watchedKeys(keys: FollowedKeys): {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  readonly omitsPuts?: boolean;
} {
  if ("key" in keys) return { key: encodeUtf8(`${STORE_ROOT}${keys.key}`) };
  if ("from" in keys) {
    const { from, until } = keys;
    return { key: encodeUtf8(STORE_ROOT + from), rangeEnd: encodeUtf8(STORE_ROOT + until) };
  }
  const key = encodeUtf8(`${STORE_ROOT}${keys.deletedBelow}`);
  return { key, rangeEnd: prefixEnd(key), omitsPuts: true };
}
