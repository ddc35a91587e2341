/**
 * Compares the store's keys and their history with the source's, by etcd's HashKV. Two hashes can
 * be compared only at the same revision and the same compacted revision.
 */
import { isDeepStrictEqual } from "node:util";
import { delay } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import { KeyValue } from "../gen/kv.ts";
import { keyRange } from "../mvcc/key-range.ts";
import type { Copy } from "./copy.ts";
import type { SourceHash } from "./etcd-source.ts";
import { LostSourceError } from "./lost-source-error.ts";

/** A compaction on either side spoils an attempt. So a difference counts only if it is repeated. */
const ATTEMPTS_MAX = 10;
const DIFFERENCES_MAX = 3;
const RETRY_MS = 200;
const ALL_KEYS = keyRange("\0", "\0");

/** Returns the source's hash. Rejects with `LostSourceError` if the data differs. */
export async function compareWithSource(copy: Copy, signal: AbortSignal): Promise<SourceHash> {
  let differences = 0;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    await copy.sourceRevision(signal);
    const theirs = await copy.source.hash(signal);
    const own = await ownHashAt(copy, theirs);
    if (own === theirs.hash) return theirs;
    if (own !== undefined && (await hasOnlyEqualNewKeys(copy, theirs, signal))) return theirs;
    if (own !== undefined && ++differences === DIFFERENCES_MAX) {
      throw new LostSourceError(
        `the store's hash at revision ${theirs.revision} is ${own}, and etcd's is ${theirs.hash}`,
      );
    }
    await delay(copy.clock, RETRY_MS, signal);
  }
  throw new Error(`a compaction disturbed ${ATTEMPTS_MAX} attempts to compare the hashes`);
}

/** Returns undefined if the store has been compacted further than the source was. */
async function ownHashAt(
  copy: Copy,
  { revision, compactRevision }: SourceHash,
): Promise<number | undefined> {
  await copy.waitForRevision(revision);
  await copyCompaction(copy, compactRevision);
  try {
    const own = await copy.hashKv(revision);
    return Math.max(0, own.compactRevision) === compactRevision ? own.hash : undefined;
  } catch (error) {
    if (error instanceof StoreError && error.code === "compacted") return undefined;
    throw error;
  }
}

/**
 * Compares the keys themselves where etcd's hash is unreliable. If etcd finds no key at the
 * revision, it also hashes the compacted versions that it has not removed yet. Its releases disagree
 * on whether a key counts that the revision has deleted and put again.
 */
async function hasOnlyEqualNewKeys(
  { store, source }: Copy,
  { revision, compactRevision }: SourceHash,
  signal: AbortSignal,
): Promise<boolean> {
  if (compactRevision === 0) return false;
  const own = readNewPairs(store, revision);
  if (!own || own.length !== (await source.countKeys(revision, signal))) return false;
  if (own.length === 0) return true;
  // A compaction at this revision may have lost such a key in etcd. A read of it would end etcd.
  if (revision === compactRevision) return false;
  const theirs = (await source.pairs(revision, signal)).map((pair) => KeyValue.encode(pair));
  return isDeepStrictEqual(own, theirs);
}

/** Returns all encoded pairs at `revision`, or undefined if an earlier revision has created one. */
function readNewPairs(store: Copy["store"], revision: number): readonly Uint8Array[] | undefined {
  // The walk below would visit every deleted key.
  if (store.isCurrentRevision(revision) && store.index.countLive(ALL_KEYS) === 0) return [];
  const pairs: Uint8Array[] = [];
  let hasOlder = false;
  store.forEachAt(ALL_KEYS, revision, (entry) => {
    hasOlder = entry.created < revision;
    pairs.push(KeyValue.encode(store.pairOf(entry)));
    return hasOlder;
  });
  return hasOlder ? undefined : pairs;
}

/** Compacts the store at the source's compacted revision, if the store has come that far. */
export async function copyCompaction(copy: Copy, revision: number): Promise<void> {
  if (revision <= copy.store.compactRevision || revision > copy.store.revision) return;
  await copy.propose({ kind: "compact", value: { revision, physical: false } });
}
