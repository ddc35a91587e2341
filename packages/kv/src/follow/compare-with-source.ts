/**
 * Compares the store's keys and their history with the source's, by etcd's HashKV. Two hashes can
 * be compared only at the same revision and the same compacted revision.
 */
import { delay } from "@sagong/base";
import { StoreError } from "../errors/store-error.js";
import type { Copy } from "./copy.js";
import type { SourceHash } from "./etcd-source.js";
import { LostSourceError } from "./lost-source-error.js";

/** A compaction on either side spoils an attempt. So a difference counts only if it is repeated. */
const ATTEMPTS_MAX = 10;
const DIFFERENCES_MAX = 3;
const RETRY_MS = 200;

/** Returns the common hash. Rejects with `LostSourceError` if the hashes differ. */
export async function compareWithSource(copy: Copy, signal: AbortSignal): Promise<SourceHash> {
  let differences = 0;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    await copy.sourceRevision(signal);
    const theirs = await copy.source.hash(signal);
    const own = await ownHashAt(copy, theirs);
    if (own === theirs.hash) return theirs;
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

/** Compacts the store at the source's compacted revision, if the store has come that far. */
export async function copyCompaction(copy: Copy, revision: number): Promise<void> {
  if (revision <= copy.store.compactRevision || revision > copy.store.revision) return;
  await copy.propose({ kind: "compact", value: { revision, physical: false } });
}
