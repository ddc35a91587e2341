/**
 * Removes the versions that a compaction has superseded. It walks only the revisions since the last
 * compaction. Each version there supersedes the previous one of its key, and a deletion also
 * supersedes itself. So the cost depends on what has changed, and not on the size of the store.
 *
 *     walk and mark ─▶ sweep the blocks ─▶ record the cleaned revision ─▶ walk on
 *
 * A compaction keeps all changes from its revision on, so that a watch that begins there reports
 * each of them (etcd issues 18089 and 19179). If a key did not change in that revision, the
 * compaction also keeps the put that is current there.
 */
import type { Backend } from "./backend.ts";
import { toBinaryString } from "./binary-string.ts";
import { BlockCleaner } from "./block-cleaner.ts";
import type { BlockEntry } from "./directory-page.ts";
import { compareRevisions, endOf, type Revision } from "./revision.ts";
import type { StorePhase } from "./store-phase.ts";
import type { StoredData } from "./stored-data.ts";
import type { VersionBlock } from "./version-block.ts";
import { VersionHead } from "./version-bytes.ts";

interface Walk {
  /** The revision of the compaction. */
  readonly target: number;
  /** All earlier versions have been visited. Undefined at the end of the walk. */
  next: Revision | undefined;
}

/** Cost of a block that need not be read, relative to a version. */
const SKIP_COST = 0.5;
/** Versions or blocks that one wait for the disk prepares. Their pages must fit the directory's cache. */
const ITEMS_PER_WAIT = 300;

export class CleanUp {
  readonly #data: StoredData;
  readonly #backend: Backend;
  readonly #phase: StorePhase;
  readonly #cleaner: BlockCleaner;
  #walk: Walk | undefined;
  /** Entries of the lease index that the walk has found to be superseded. */
  #deadLeaseEntries = 0;
  /**
   * Whether the last step has found the disk slow. The dry run after it may end the slow period, so
   * without this flag the same step could be interrupted forever.
   */
  #wasInterrupted = false;

  constructor(data: StoredData, backend: Backend, phase: StorePhase) {
    this.#data = data;
    this.#backend = backend;
    this.#phase = phase;
    this.#cleaner = new BlockCleaner(data.log, backend, phase);
  }

  /** Versions that a compaction at this revision supersedes take no space in the blocks. */
  get cleanedRevision(): number {
    return this.#data.index.runSet.cleanedRevision;
  }

  get hasSmallBlocks(): boolean {
    return this.#cleaner.isSweeping || this.#cleaner.wantsMerge;
  }

  /**
   * Does about as much work as copying `versionsMax` versions. Returns the number of removed
   * versions. All versions must be committed, and no reader may need a revision before the compacted one.
   */
  step(
    versionsMax: number,
    state: { readonly revision: number; readonly compactRevision: number },
  ): number {
    const cleaner = this.#cleaner;
    if (!cleaner.isSweeping && !this.#walk && this.cleanedRevision < state.compactRevision) {
      this.#beginWalk(state);
      if (this.#data.log.reads.isSlow) return 0; // The walk needs a dry run first.
    }
    const walk = this.#walk;
    if (walk && this.#isWalking) {
      const hadDryRun = this.#data.log.reads.isSlow || this.#wasInterrupted;
      this.#wasInterrupted = false;
      this.#continueWalk(walk, versionsMax, (entry) =>
        this.#markSuperseded(entry, walk, hadDryRun),
      );
      return 0;
    }
    if (!cleaner.sweep(versionsMax)) return 0;
    const removed = cleaner.removedVersions;
    cleaner.removedVersions = 0;
    if (!walk) return removed;
    this.#data.index.runSet.markCleaned(walk.next ? walk.next.main - 1 : walk.target, removed);
    if (!walk.next) this.#endWalk();
    return removed;
  }

  /** The dry run of `step`. Each wait queues behind requests, so it also serves the next steps. */
  lookUp(versionsMax: number): void {
    const { reads } = this.#data.log;
    reads.continueAfter(() => this.#lookUpWork(versionsMax));
    if (reads.shouldLookFurther) this.#lookUpWork(ITEMS_PER_WAIT, ITEMS_PER_WAIT);
  }

  #lookUpWork(versionsMax: number, blocksMax?: number): void {
    if (!this.#walk || !this.#isWalking) return this.#cleaner.lookUp(versionsMax, blocksMax);
    const { log, index } = this.#data;
    const walk = { ...this.#walk };
    const lookUpBlock = (entry: BlockEntry): void =>
      forEachSuperseding(log.peek(entry), walk, (key, revision) =>
        log.reads.attempt(() => {
          const previous = index.find(key, justBefore(revision));
          if (previous) log.directory.find(previous);
        }),
      );
    this.#continueWalk(walk, versionsMax, (entry) => log.reads.attempt(() => lookUpBlock(entry)));
  }

  get #isWalking(): boolean {
    return this.#walk?.next !== undefined && !this.#cleaner.isSweeping && !this.#cleaner.isFull;
  }

  #endWalk(): void {
    this.#walk = undefined;
    const { index, leases } = this.#data;
    leases.index.runSet.markCleaned(this.cleanedRevision, this.#deadLeaseEntries);
    this.#deadLeaseEntries = 0;
    if (!this.#backend.space?.isShort) return;
    leases.index.runSet.mergeToFreeSpace(leases.totals.keys);
    index.runSet.mergeToFreeSpace(index.countLive({ start: "", end: undefined }));
  }

  #beginWalk({ revision, compactRevision }: { revision: number; compactRevision: number }): void {
    // A start reads the revisions after the last checkpoint from the blocks, so those must stay whole.
    if (this.#data.indexedRevision < compactRevision) this.#data.checkpoint(revision);
    // The blocks need their own batch: if a sweep fails, the applied mark may still be written, and
    // the mark depends on those blocks.
    this.#phase.commitStep(() => this.#data.log.flushToBackend());
    this.#walk = { target: compactRevision, next: { main: this.cleanedRevision, sub: 0 } };
  }

  /** `visit` returns false to stop before its block. */
  #continueWalk(
    walk: Walk,
    versionsMax: number,
    visit: (entry: BlockEntry) => boolean | void,
  ): void {
    const { directory } = this.#data.log;
    for (let cost = 0; walk.next && cost < versionsMax;) {
      const from = walk.next;
      const entry = directory.find(from) ?? directory.after(from);
      const isDue = entry?.supersedes === true && entry.first.main <= walk.target;
      if (isDue && visit(entry) === false) return;
      cost += isDue ? entry.count : SKIP_COST;
      const next = entry && directory.after(entry.first)?.first;
      walk.next = next && next.main <= walk.target ? next : undefined;
    }
  }

  /** Returns false, and marks nothing, if the disk turns out to be slow in a step without a dry run. */
  #markSuperseded(entry: BlockEntry, walk: Walk, hadDryRun: boolean): boolean {
    const { log, index } = this.#data;
    const { target } = walk;
    const dead: Revision[] = [];
    let deadLeaseEntries = 0;
    const findDead = (): void =>
      forEachSuperseding(log.heldBlock(entry) ?? log.read(entry), walk, (key, revision, head) => {
        const { main } = revision;
        const previous = index.find(key, justBefore(revision));
        if (previous && previous.main < target) dead.push(previous);
        // A key that has left a lease has one entry for joining, and one for leaving.
        if (previous?.lease && previous.lease !== head.lease) deadLeaseEntries += 2;
        if (head.version === 0 && main < target) dead.push(revision);
      });
    if (hadDryRun) findDead();
    else this.#wasInterrupted = !log.reads.tryRead(findDead);
    if (this.#wasInterrupted) return false;
    for (const revision of dead) this.#cleaner.markDead(revision);
    this.#deadLeaseEntries += deadLeaseEntries;
    return true;
  }
}

/** Visits the versions of a block that the walk has yet to pass, and that supersede another one. */
function forEachSuperseding(
  block: VersionBlock,
  { next, target }: Walk,
  visit: (key: string, revision: Revision, head: VersionHead) => void,
): void {
  const head = new VersionHead(block.bytes);
  for (let i = 0; i < block.count; i++) {
    const revision = block.revisionAt(i);
    const { main } = revision;
    if (main > target) return;
    if (!next || compareRevisions(revision, next) < 0) continue;
    block.check(i);
    head.read(block.startAt(i), block.endAt(i));
    // The previous change of a created key is a deletion, which supersedes itself.
    if (head.version === 1) continue;
    visit(toBinaryString(block.bytes, head.keyStart, head.keyEnd), revision, head);
  }
}

function justBefore({ main, sub }: Revision): Revision {
  return sub > 0 ? { main, sub: sub - 1 } : endOf(main - 1);
}
