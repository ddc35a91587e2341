/**
 * Reads the events of the revision at which the source was compacted. etcd accepts a watch from
 * there, but before 3.4.34 and 3.5.16 it omits the deletions without an error. So the events count
 * only if they lead to the source's number of keys.
 */
import { type Event, EventType } from "../gen/kv.ts";
import { keyRange } from "../mvcc/key-range.ts";
import { checkClusterId } from "./check-source.ts";
import type { Copy } from "./copy.ts";

/** Returns the events of the store's next revision, or undefined if the source has dropped some. */
export async function readCompactedRevision(
  copy: Copy,
  signal: AbortSignal,
): Promise<readonly Event[] | undefined> {
  const { store, source } = copy;
  const revision = store.revision + 1;
  const ownCount = store.index.countLive(keyRange("\0", "\0"));
  const growth = (await source.countKeys(revision, signal)) - ownCount;
  // The revision may have no event left, and the watch would stay silent.
  if (growth < 0 && dropsDeletions(await source.version(signal))) return undefined;
  for await (const batch of source.watchFrom(revision, signal)) {
    if (batch.header) checkClusterId(copy, batch.header);
    const events = batch.events.filter(({ kv }) => kv?.modRevision === revision);
    const created = events.filter(({ kv }) => kv?.version === 1).length;
    const deleted = events.filter(({ type }) => type === EventType.DELETE).length;
    return events.length > 0 && created - deleted === growth ? events : undefined;
  }
  throw new Error(`the watch has ended before revision ${revision}`, { cause: signal.reason });
}

function dropsDeletions(version: string): boolean {
  const [, minor, patch = 0] = version.split(".").map(Number);
  return (minor === 4 && patch < 34) || (minor === 5 && patch < 16);
}
