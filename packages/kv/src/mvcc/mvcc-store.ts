/**
 * The multi-version key-value state. The values are in blocks sorted by revision, and an index
 * finds them by key. Both are on disk. There is one writer (the apply loop). Reads are
 * synchronous and possible at any revision that has not been compacted.
 *
 * M1 currentRevision increases by one for each transaction that has changed something, and only
 *    then.
 * M2 compactRevision <= currentRevision. Reads below compactRevision are refused, reads at it are
 *    not.
 * M3 the result of a compaction depends only on its revision, not on the time when it is carried
 *    out. So members at the same revisions have the same hash, even if their clean-ups have made
 *    different progress.
 * M4 a transaction may pause. The index then has changes after currentRevision, so every reader
 *    names its revision.
 */
import { type Clock, EMPTY_BYTES } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import { EventType, KeyValue } from "../gen/kv.ts";
import type { Backend } from "./backend.ts";
import { toBinaryString } from "./binary-string.ts";
import { type Change, changeType, StoredChange } from "./change.ts";
import { changesOfKeys } from "./changes-of-keys.ts";
import { CleanUp } from "./clean-up.ts";
import { DiskReads } from "./disk-reads.ts";
import { hashAsEtcd, type HashResult, hashState } from "./hash-store.ts";
import type { JobThread } from "./job-host.ts";
import { contains, isSingleKey, type KeyRange, keyRange } from "./key-range.ts";
import type { IndexEntry } from "./keys/index-entry.ts";
import type { KeyIndex } from "./keys/key-index.ts";
import { OperationCounts } from "./operation-counts.ts";
import { endOf, type Revision } from "./revision.ts";
import type { Offload } from "./running-job.ts";
import { scrub } from "./scrub.ts";
import type { Steps, Wait } from "./steps.ts";
import { STORE_LIMITS, type StoreLimits } from "./store-limits.ts";
import { StorePhase } from "./store-phase.ts";
import { StoredData } from "./stored-data.ts";
import { trimView } from "./trim-view.ts";
import { type Version, VersionHead } from "./version-bytes.ts";
import type { VersionLocation, VersionLog } from "./version-log.ts";
import type { LeaseIndex } from "./keys/lease-index.ts";

interface MvccState {
  readonly revision: number;
  readonly compactRevision: number;
}

/** A checkpoint of the index is also due after this many bytes of values, because a start reads them. */
const UNINDEXED_BYTES_MAX = 16 * 1024 * 1024;
/** While merges lag, each change pays for this much of a merge. This slows the writers down. */
const MERGED_BYTES_PER_CHANGE = 512;
/** A transaction keeps the changes of this many slices for watchers. They read larger ones from the blocks. */
const KEPT_SLICES_MAX = 16;

export class MvccStore {
  readonly operations: OperationCounts = new OperationCounts();
  readonly limits: StoreLimits;
  readonly reads: DiskReads;
  readonly phase: StorePhase;
  readonly #backend: Backend;
  #data: StoredData;
  #cleanUp: CleanUp;
  /** The last revision of the loaded data, until that data is verified. */
  #unverifiedRevision: number | undefined;
  #batchChanges = 0;
  #revision = 1;
  #compactRevision = 0;
  /** Revisions that are being read in steps, with the number of their readers. */
  readonly #pins = new Map<number, number>();
  #sub = 0;
  #changes: Change[] = [];

  /** The store begins empty. */
  constructor(
    backend: Backend,
    limits: Partial<StoreLimits> = {},
    clock?: Pick<Clock, "monotonicMs">,
  ) {
    this.#backend = backend;
    this.phase = new StorePhase(backend);
    this.limits = { ...STORE_LIMITS, ...limits };
    this.#data = new StoredData(backend, this.limits);
    this.reads = new DiskReads(this.limits, clock, backend);
    this.#data.readThrough(this.reads);
    this.#cleanUp = new CleanUp(this.#data, backend, this.phase);
    backend.join(this.#data);
  }

  get index(): KeyIndex {
    return this.#data.index;
  }

  get leases(): LeaseIndex {
    return this.#data.leases;
  }

  get log(): VersionLog {
    return this.#data.log;
  }

  get revision(): number {
    return this.#revision;
  }

  get compactRevision(): number {
    return this.#compactRevision;
  }

  // ── Opening ──────────────────────────────────────────────────────────────────────────────────

  /** Takes over the content that was loaded at the start, or from a snapshot. */
  restoreState(
    { revision, compactRevision }: MvccState,
    { data, isVerified }: { readonly data: StoredData; readonly isVerified: boolean },
  ): void {
    this.#revision = revision;
    this.#compactRevision = compactRevision;
    this.#data = data;
    data.readThrough(this.reads);
    this.#cleanUp = new CleanUp(data, this.#backend, this.phase);
    this.#unverifiedRevision = isVerified ? undefined : revision;
    this.#backend.join(data);
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** Returns the revision to read at. Throws `StoreError` if it has been compacted or lies in the future. */
  readRevision(asked: number): number {
    if (asked <= 0) return this.#revision;
    if (asked > this.#revision) throw new StoreError("futureRevision");
    if (asked < this.#compactRevision) throw new StoreError("compacted");
    return asked;
  }

  /** Whether nothing was written after `revision`. Then the index knows the number of keys in a range. */
  isCurrentRevision(revision: number): boolean {
    return revision > this.#revision || (revision === this.#revision && !this.hasChanges);
  }

  /** Returns the pair at `revision`, or undefined if the key did not exist then. */
  get(key: string, revision: number = this.#revision): KeyValue | undefined {
    const entry = this.index.findExisting(key, endOf(revision));
    return entry && this.pairOf(entry);
  }

  /** The pair does not keep its block alive. */
  pairOf(entry: IndexEntry): KeyValue {
    return KeyValue.decode(trimView(this.log.bytesAt(entry)));
  }

  /**
   * Keeps the data of `revision` until the returned function is called, even if it is compacted in
   * the meantime. Used for reads in steps.
   */
  pin(revision: number): () => void {
    this.#pins.set(revision, (this.#pins.get(revision) ?? 0) + 1);
    return () => {
      const count = (this.#pins.get(revision) ?? 1) - 1;
      if (count > 0) this.#pins.set(revision, count);
      else this.#pins.delete(revision);
    };
  }

  /** Number of readers that have pinned a revision. */
  get pinCount(): number {
    return [...this.#pins.values()].reduce((sum, count) => sum + count, 0);
  }

  /** Visits the keys in `range` that exist at `revision`. `visit` returns true to stop. */
  forEachAt(range: KeyRange, revision: number, visit: (entry: IndexEntry) => boolean | void): void {
    this.index.forEach(range, endOf(revision), (_key, entry) => {
      return entry !== undefined && entry.version > 0 && visit(entry);
    });
  }

  /** Returns the changes in `range` from revision `from` to `to`, in order. `from` must not have been compacted. */
  changesBetween(
    range: KeyRange,
    { from, to }: { readonly from: number; readonly to: number },
  ): Change[] {
    if (isSingleKey(range)) return this.#changesOfKey(range.start, { from, to });
    const changes: Change[] = [];
    this.log.forEachBetween({ from, to }, ({ main }, place) => {
      const change = changeAt(main, place);
      if (contains(range, change.key)) changes.push(change);
    });
    return changes;
  }

  #changesOfKey(
    key: string,
    { from, to }: { readonly from: number; readonly to: number },
  ): Change[] {
    const changes: Change[] = [];
    for (const change of changesOfKeys(this, keyRange(key, ""), from)) {
      if (change.revision > to) break;
      changes.push(change);
    }
    return changes;
  }

  /**
   * Returns about `bytesMax` of a revision's changes, in order. `next` is the `sub` of the following
   * change. The revision must not have been compacted.
   */
  changesAt(
    { main: revision, sub }: Revision,
    bytesMax: number,
  ): { changes: Change[]; next: number | undefined } {
    const changes: Change[] = [];
    let next: number | undefined;
    let bytes = 0;
    this.log.forEachBetween({ from: revision, sub, to: revision }, (at, place) => {
      if (changes.length === this.limits.sliceKeys || bytes >= bytesMax) next = at.sub;
      else changes.push(changeAt(revision, place));
      bytes += place.source.byteLength / place.source.count;
      return next !== undefined;
    });
    return { changes, next };
  }

  /**
   * Returns the pair's wire form immediately before the change. Returns undefined if the key did
   * not exist or that revision has been compacted. Also returns undefined for a put that recreates
   * a key after the same transaction has deleted it.
   */
  previousKvBytes(change: Change): Uint8Array | undefined {
    const previous = this.previousOf(change);
    return previous && this.log.bytesAt(previous);
  }

  /** The dry run of `previousKvBytes`. */
  lookUpPrevious(change: Pick<Change, "key" | "revision" | "type">): void {
    const previous = this.previousOf(change);
    if (previous) this.log.want(previous);
  }

  /** Returns the index's entry for `previousKvBytes`. */
  previousOf({
    key,
    revision,
    type,
  }: Pick<Change, "key" | "revision" | "type">): IndexEntry | undefined {
    if (revision - 1 < this.#compactRevision) return undefined;
    const previous = this.index.findExisting(key, endOf(revision - 1));
    if (!previous) return undefined;
    // A transaction puts a key at most once, so any earlier change in it is a deletion.
    if (type === EventType.PUT && this.index.firstChangeIn(key, revision)?.version === 0) {
      return undefined;
    }
    return previous;
  }

  // ── Writing: one transaction at a time ───────────────────────────────────────────────────────

  /** The main revision of the current transaction. */
  get writeRevision(): number {
    return this.#revision + 1;
  }

  put(key: string, { value, lease }: { readonly value: Uint8Array; readonly lease: bigint }): void {
    const modRevision = this.writeRevision;
    const before = this.index.findExisting(key);
    const createRevision = before?.created ?? modRevision;
    const version = (before?.version ?? 0) + 1;
    this.#write({ key, createRevision, modRevision, version, value, lease }, before?.lease ?? 0n);
  }

  /** The key must exist, and have this lease. */
  delete({ key, lease }: Pick<IndexEntry, "key" | "lease">): void {
    const modRevision = this.writeRevision;
    this.#write(
      { key, createRevision: 0, modRevision, version: 0, value: EMPTY_BYTES, lease: 0n },
      lease,
    );
  }

  #write(pair: Version, leaseBefore: bigint): void {
    const { key, createRevision: created, modRevision: main, version, lease } = pair;
    const sub = this.#sub++;
    const existedBefore = version !== 1;
    this.#data.add({ key, main, sub, created, version, lease, existedBefore }, leaseBefore);
    const place = this.log.append(pair, sub);
    this.#data.unindexedBytes += pair.value.length;
    this.#batchChanges++;
    if (sub >= KEPT_SLICES_MAX * this.limits.sliceKeys) return;
    const change = new StoredChange(key, { type: changeType(version), revision: main }, place);
    // Most transactions have one change. An array that grows from zero would get space for seventeen.
    if (this.#changes.length === 0) this.#changes = [change];
    else this.#changes.push(change);
  }

  /**
   * Ends the transaction. Returns its changes, or an empty list if they were too many to keep. A
   * transaction without changes has no effect.
   */
  endTransaction(): readonly Change[] {
    const changes = this.#changes.length === this.#sub ? this.#changes : [];
    if (this.hasChanges) {
      this.#revision++;
      this.#changes = [];
      this.#sub = 0;
    }
    return changes;
  }

  /** Call it when a batch of entries will go on in a later turn. */
  pauseBatch(): void {
    // The background merges these changes, in slices of its own.
    this.#batchChanges = 0;
    if (this.#data.wantsCheckpoint) this.#data.spill();
  }

  /** Call it after the last entry of a batch, in the turn of its commit. */
  endBatch(): void {
    if (this.#data.hasSpilled) this.#data.checkpoint(this.#revision);
  }

  /** Does the index's work that cannot wait. Call it after each commit of applied entries. */
  afterCommit(): void {
    const changes = this.#batchChanges;
    this.#batchChanges = 0;
    const { wantsCheckpoint, isMerging } = this.#data;
    const isDue = wantsCheckpoint || this.#data.unindexedBytes >= UNINDEXED_BYTES_MAX;
    if (!isDue && !isMerging) return;
    this.phase.commitStep(() => {
      if (isDue) this.#data.checkpoint(this.#revision);
      for (const { runSet } of [this.index, this.leases.index]) {
        if (runSet.isLagging) runSet.mergeStep(MERGED_BYTES_PER_CHANGE * changes);
        runSet.finishMerge();
      }
    });
  }

  get isMerging(): boolean {
    return this.#data.isMerging;
  }

  /**
   * Returns false if there is nothing to do for now. A merge goes on during a paused batch, but
   * finishes only after it.
   */
  mergeStep(bytesMax: number, offload?: Offload): boolean {
    const hasWork = this.#data.mergeStep(bytesMax, offload);
    if (this.phase.is("idle")) this.phase.commitStep(() => this.#data.finishMerges());
    return hasWork;
  }

  /** Number of changes of the current transaction so far. */
  get changeCount(): number {
    return this.#sub;
  }

  get hasChanges(): boolean {
    return this.#changes.length > 0;
  }

  // ── Compaction ───────────────────────────────────────────────────────────────────────────────

  /** Throws `StoreError`. `compactStep` removes the superseded versions later. */
  compact(revision: number): void {
    if (revision <= this.#compactRevision) throw new StoreError("compacted");
    if (revision > this.#revision) throw new StoreError("futureRevision");
    this.#compactRevision = revision;
  }

  /** Whether superseded versions may still take space. */
  get isCompacting(): boolean {
    return this.#cleanUp.cleanedRevision < this.#compactRevision;
  }

  /** Whether `compactStep` has work to do: the clean-up of a compaction, or blocks to merge. */
  get wantsCleanUp(): boolean {
    return this.isCompacting || this.#cleanUp.hasSmallBlocks;
  }

  /** Whether a multi-step read still needs versions that the clean-up would remove. */
  get isCleanUpHeld(): boolean {
    for (const revision of this.#pins.keys()) if (revision < this.#compactRevision) return true;
    return false;
  }

  /** The dry run of `compactStep`. */
  lookUpCompactStep(versionsMax: number): void {
    this.#cleanUp.lookUp(versionsMax);
  }

  /**
   * Continues the clean-up. Each call does about as much work as copying `versionsMax` versions.
   * Returns true if nothing is left to do. Call it within `phase.commitStep`. If the clean-up
   * is held up by a reader, the caller tries again later.
   */
  compactStep(versionsMax: number): boolean {
    if (this.isCompacting && this.isCleanUpHeld) return false;
    if (this.wantsCleanUp)
      this.operations.compactedVersions += this.#cleanUp.step(versionsMax, this);
    return !this.wantsCleanUp;
  }

  // ── Verifying ────────────────────────────────────────────────────────────────────────────────

  /** Whether everything that was on disk at the start has been read and verified. */
  get isVerified(): boolean {
    return this.#unverifiedRevision === undefined;
  }

  /** Throws `DamagedDatabaseError`. A snapshot arrives verified, and so ends the work. */
  *verify(stepBytes: number, thread?: JobThread): Steps<void, Wait> {
    const lastRevision = this.#unverifiedRevision;
    if (lastRevision === undefined) return;
    for (const step of scrub(this.#data, { lastRevision, stepBytes, thread })) {
      yield step;
      if (this.isVerified) return;
    }
    this.#unverifiedRevision = undefined;
  }

  /** Makes the next start verify all versions and build the index again. Call it after damage was found. */
  distrustIndex(): void {
    this.#data.setTrusted(false);
  }

  // ── Hashing ──────────────────────────────────────────────────────────────────────────────────

  /**
   * Computes the hash that members compare with each other. Throws `StoreError` if a compaction
   * overtakes it. A large store uses `thread`.
   */
  hash(asked: number, thread?: JobThread): Steps<HashResult, Wait> {
    const isLarge = this.log.bytes >= this.limits.verifiedAtStartBytes;
    return hashState(this, asked, isLarge ? thread : undefined);
  }

  /** Like `hash`, but computes etcd's hash and leaves out the `hidden` keys. */
  hashKv(asked: number, hidden?: KeyRange): Steps<HashResult, Wait> {
    return hashAsEtcd(this, asked, hidden);
  }
}

function changeAt(revision: number, place: VersionLocation): Change {
  const bytes = place.source.at(place.position);
  const head = new VersionHead(bytes);
  head.read(0, bytes.length);
  const key = toBinaryString(head.key);
  return new StoredChange(key, { type: changeType(head.version), revision }, place);
}
