/**
 * Computes the `StateHash` of the stored blocks on other threads. This thread only asks the index which
 * versions a compaction has kept.
 */
import type { BlockEntry } from "./directory-page.ts";
import { type JobThread, runWithoutFiles } from "./job-host.ts";
import {
  readAheadRetained,
  type RetainedRange,
  type RetainedVersion,
  STEP_BYTES,
} from "./kept-versions.ts";
import type { KeyIndex } from "./keys/key-index.ts";
import { BEFORE_ALL, compareRevisions, type Revision } from "./revision.ts";
import type { Steps, Wait } from "./steps.ts";
import type { VersionBlock } from "./version-block.ts";
import { VersionHead } from "./version-bytes.ts";
import type { HashJob, StateHash } from "./version-hash.ts";
import type { VersionLog } from "./version-log.ts";

interface HashOptions {
  readonly hash: StateHash;
  readonly range: RetainedRange;
  readonly thread: JobThread;
  /** Decides on the versions up to the compacted revision. */
  readonly isHashed: (version: RetainedVersion) => boolean;
}

export interface HashedStore {
  readonly log: VersionLog;
  readonly index: KeyIndex;
}

/** Returns the revision from which the caller must add the remaining versions. */
export function* hashStoredBlocks(store: HashedStore, options: HashOptions): Steps<Revision, Wait> {
  const { hash, range, thread } = options;
  for (let next = BEFORE_ALL; ;) {
    const entries = yield* store.log.reads.read(() => listEntries(store.log, next));
    const { log } = store;
    let fetched: readonly VersionBlock[] = [];
    const reads = entries.map(async (one) => log.heldBlock(one) ?? log.fetch(one));
    yield Promise.all(reads).then((blocks) => (fetched = blocks));
    const lastBlock = fetched.at(-1);
    const last = lastBlock?.revisionAt(lastBlock.count - 1);
    if (!last || compareRevisions(last, next) < 0) return next;
    const blocks: HashJob["blocks"][number][] = [];
    for (const block of fetched) {
      const positions = yield* selectPositions(store, { block, from: next }, options);
      // A message would copy the whole buffer, which a held block shares with others.
      blocks.push({ first: block.first, bytes: new Uint8Array(block.bytes), positions });
    }
    const job = { kind: "hash blocks", seed: hash.value, blocks } as const;
    yield runWithoutFiles(job, thread).then((result) => (hash.value = Number(result)));
    next = { main: last.main, sub: last.sub + 1 };
    if (last.main > range.revision) return next;
  }
}

/** Begins with the block of the previous step's end, because a clean-up may have added versions to it. */
function listEntries({ directory }: VersionLog, from: Revision): BlockEntry[] {
  const previous = directory.find(from);
  const entries = previous ? [previous] : [];
  let entry = directory.after(from);
  for (let bytes = 0; entry && bytes < STEP_BYTES; entry = directory.after(entry.first)) {
    entries.push(entry);
    bytes += entry.bytes;
  }
  return entries;
}

function* selectPositions(
  store: HashedStore,
  { block, from }: { readonly block: VersionBlock; readonly from: Revision },
  { range, isHashed }: HashOptions,
): Steps<number[], Wait> {
  const positions: number[] = [];
  for (let i = 0; i < block.count && block.mainAt(i) <= range.revision; i++) {
    const revision = block.revisionAt(i);
    if (compareRevisions(revision, from) < 0) continue;
    if (revision.main <= range.compactRevision) {
      yield readAheadRetained(store, { source: block, at: i }, range.compactRevision) ?? 1;
      const head = new VersionHead(block.at(i));
      head.read(0, head.bytes.length);
      if (!isHashed({ revision, bytes: head.bytes, head })) continue;
    }
    positions.push(i);
  }
  return positions;
}
