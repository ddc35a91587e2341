/**
 * One small request to the source may delete many keys, and each of them is an event. As one log
 * entry, they can delay heartbeats until the leader loses its office, again and again. So the
 * deletion of a whole range goes through the log as that range.
 */
import { compareBytes, concatBytes } from "@sagong/base";
import { fitsRange } from "../apply/follow-operations.ts";
import { type Event, EventType } from "../gen/kv.ts";
import type { CopiedDeletion, CopiedRevision } from "../gen/store.ts";
import type { Copy } from "./copy.ts";

/** Fewer events are not worth the wait for the earlier revisions. */
export const SHORTENED_EVENTS_MIN = 1_000;

/** Waits for the revision before `copied`, so that one must have been proposed. */
export async function shortenDeletion(copy: Copy, copied: CopiedRevision): Promise<CopiedRevision> {
  const { revision, events } = copied;
  const deletion = rangeOf(events);
  if (!deletion) return copied;
  await copy.waitForRevision(revision - 1);
  // A former leader may have proposed this revision. The new entry then has no effect.
  const isApplied = copy.store.revision >= revision;
  if (!isApplied && !fitsRange(copy.store, deletion)) return copied;
  return { revision, events: [], leases: [], deletion };
}

/** Returns undefined unless the events are deletions in the order of their keys. */
function rangeOf(events: readonly Event[]): CopiedDeletion | undefined {
  let first: Uint8Array | undefined;
  let last: Uint8Array | undefined;
  for (const { type, kv } of events) {
    if (type !== EventType.DELETE || !kv) return undefined;
    if (last && compareBytes(last, kv.key) >= 0) return undefined;
    first ??= kv.key;
    last = kv.key;
  }
  if (!first || !last) return undefined;
  return { key: first, rangeEnd: concatBytes([last, new Uint8Array(1)]), count: events.length };
}
