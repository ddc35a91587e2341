/**
 * The multi-version key-value state. An index of all keys is in memory. The values are in the
 * backend, in blocks sorted by revision. There is one writer (the apply loop). Reads are
 * synchronous and possible at any revision that has not been compacted.
 *
 * M1 currentRevision increases by one for each transaction that has changed something, and only
 *    then.
 * M2 compactRevision <= currentRevision. Reads below compactRevision are refused, reads at it are
 *    not.
 * M3 the result of a compaction depends only on its revision, not on the time when it is carried
 *    out. So members at the same revisions have the same hash, even if their clean-ups have made
 *    different progress.
 */
import { EMPTY_BYTES } from "@sagong/base";
import { StoreError } from "../errors/store-error.js";
import { EventType, KeyValue } from "../gen/kv.js";
import type { Backend } from "./backend.js";
import { toBinaryString } from "./binary-string.js";
import { BlockCleaner } from "./block-cleaner.js";
import { type Change, changeType, StoredChange } from "./change.js";
import { changesOfKeys } from "./changes-of-keys.js";
import { IndexCompaction } from "./compact-index.js";
import {
  type RetainedRange,
  type RetainedVersion,
  visitRetainedVersions,
} from "./kept-versions.js";
import type { KeyHistory } from "./key-history.js";
import { contains, isSingleKey, KeyIndex, type KeyRange, keyRange } from "./key-index.js";
import { OperationCounts } from "./operation-counts.js";
import type { Revision } from "./revision.js";
import { type Version, VersionHead } from "./version-bytes.js";
import { EtcdHash, StateHash, type VersionHash } from "./version-hash.js";
import { VersionLog, type VersionLocation } from "./version-log.js";

interface MvccState {
  readonly revision: number;
  readonly compactRevision: number;
}

export interface HashResult {
  readonly hash: number;
  readonly revision: number;
  readonly compactRevision: number;
}

/**
 * Maximum number of superseded versions awaiting a sweep. Above this limit, the index walk pauses
 * until a sweep has run.
 */
const DYING_MAX = 250_000;

export class MvccStore {
  readonly index: KeyIndex;
  readonly operations: OperationCounts = new OperationCounts();
  #log: VersionLog;
  #cleaner: BlockCleaner;
  readonly #walk: IndexCompaction;
  #revision = 1;
  #compactRevision = 0;
  /** Revisions that are being read in steps, with the number of their readers. */
  readonly #pins = new Map<number, number>();
  /** Number of times that a snapshot has replaced the content. */
  #loads = 0;
  #sub = 0;
  #changes: Change[] = [];

  /**
   * `heldBytesMax` limits the size of versions in memory. Default: chosen by the log. `hashSeed` is
   * the seed of the index's hash table.
   */
  constructor(backend: Backend, heldBytesMax?: number, hashSeed = 0) {
    this.index = new KeyIndex(hashSeed);
    this.#log = new VersionLog(backend, heldBytesMax);
    this.#cleaner = new BlockCleaner(this.#log, backend);
    this.#walk = new IndexCompaction({
      index: this.index,
      revision: () => this.#compactRevision,
      kill: (main, sub) => {
        this.operations.compactedVersions++;
        this.#cleaner.markDead(main, sub);
      },
    });
  }

  get revision(): number {
    return this.#revision;
  }

  get compactRevision(): number {
    return this.#compactRevision;
  }

  // ── Opening ──────────────────────────────────────────────────────────────────────────────────

  /** Receives the blocks and pairs of the database at startup, before anything else happens. */
  get log(): VersionLog {
    return this.#log;
  }

  /** Adds one stored version to the index. Returns its key if this is the key's latest version so far. */
  restoreVersion(place: Revision, head: VersionHead): string | undefined {
    const history = this.index.restore(head.bytes, { start: head.keyStart, end: head.keyEnd });
    return history.restore(place, head) ? history.key : undefined;
  }

  restoreState({ revision, compactRevision }: MvccState): void {
    this.#revision = revision;
    this.#compactRevision = compactRevision;
    this.#log.finishRestore();
    this.index.finishRestore();
    // Begins an interrupted clean-up again. The versions that it has already removed no longer
    // exist.
    if (compactRevision > 0) this.#walk.start();
  }

  /**
   * Takes over the content of `other`, which was loaded from a new snapshot. This happens in one step,
   * so that no reader sees a partly loaded store.
   */
  replaceWith(other: MvccStore): void {
    this.index.replaceWith(other.index);
    this.#log = other.#log;
    this.#cleaner = other.#cleaner;
    this.#revision = other.#revision;
    this.#compactRevision = other.#compactRevision;
    this.#loads++;
    this.#walk.restart();
  }

  get loads(): number {
    return this.#loads;
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** Returns the revision to read at. Throws `StoreError` if it has been compacted or lies in the future. */
  readRevision(asked: number): number {
    if (asked <= 0) return this.#revision;
    if (asked > this.#revision) throw new StoreError("futureRevision");
    if (asked < this.#compactRevision) throw new StoreError("compacted");
    return asked;
  }

  /** Whether nothing was written after `revision`. Then the index can answer without the histories. */
  isCurrentRevision(revision: number): boolean {
    return revision > this.#revision || (revision === this.#revision && !this.hasChanges);
  }

  /** Returns the pair at `revision`, or undefined if the key did not exist then. */
  getAt(history: KeyHistory, revision: number): KeyValue | undefined {
    const at = history.positionAt(revision);
    if (at < 0 || history.isDeleteAt(at)) return undefined;
    return this.valueAt(history, at);
  }

  get(key: string, revision: number = this.#revision): KeyValue | undefined {
    const history = this.index.get(key);
    return history && this.getAt(history, revision);
  }

  valueAt(history: KeyHistory, position: number): KeyValue {
    return KeyValue.decode(this.bytesAt(history, position));
  }

  /** Returns the stored wire form of the pair: a view that must not be modified. */
  bytesAt(history: KeyHistory, position: number): Uint8Array {
    return this.#log.bytesAt(history.mainAt(position), history.subAt(position));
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
  forEachAt(
    range: KeyRange,
    revision: number,
    visit: (key: string, history: KeyHistory, position: number) => boolean | void,
  ): void {
    this.index.forEach(range, (key, history) => {
      const at = history.positionAt(revision);
      if (at < 0 || history.isDeleteAt(at)) return false;
      return visit(key, history, at);
    });
  }

  /** Returns the changes in `range` from revision `from` to `to`, in order. `from` must not have been compacted. */
  changesBetween(
    range: KeyRange,
    { from, to }: { readonly from: number; readonly to: number },
  ): Change[] {
    if (isSingleKey(range)) return this.#changesOfKey(range.start, { from, to });
    const changes: Change[] = [];
    this.#log.forEachBetween({ from, to }, ({ main }, place) => {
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

  /** Returns all changes of one revision, in order. It must not have been compacted. */
  changesAt(revision: number): Change[] {
    const changes: Change[] = [];
    this.#log.forEachBetween({ from: revision, to: revision }, ({ main }, place) => {
      changes.push(changeAt(main, place));
    });
    return changes;
  }

  /**
   * Returns the pair's wire form immediately before the change. Returns undefined if the key did
   * not exist or that revision has been compacted. Also returns undefined for a put that recreates
   * a key after the same transaction has deleted it.
   */
  previousKvBytes({ key, revision, type }: Change): Uint8Array | undefined {
    if (revision - 1 < this.#compactRevision) return undefined;
    const history = this.index.get(key);
    const at = history ? history.positionAt(revision - 1) : -1;
    if (!history || at < 0 || history.isDeleteAt(at)) return undefined;
    if (type === EventType.PUT && history.isDeleteAt(at + 1)) return undefined;
    return this.bytesAt(history, at);
  }

  // ── Writing: one transaction at a time, all of it in one turn ────────────────────────────────

  /** The main revision of the current transaction. */
  get writeRevision(): number {
    return this.#revision + 1;
  }

  put(key: string, { value, lease }: { readonly value: Uint8Array; readonly lease: bigint }): void {
    const modRevision = this.writeRevision;
    const sub = this.#sub++;
    const history = this.index.put(key, { main: modRevision, sub });
    const { created: createRevision, version } = history;
    this.#write({ key, createRevision, modRevision, version, value, lease }, sub);
  }

  /** The key of `history` must exist. */
  delete(key: string, history: KeyHistory): void {
    const modRevision = this.writeRevision;
    const sub = this.#sub++;
    this.index.markDeleted(history, { main: modRevision, sub });
    const none = { createRevision: 0, version: 0, value: EMPTY_BYTES, lease: 0n };
    this.#write({ key, modRevision, ...none }, sub);
  }

  #write(version: Version, sub: number): void {
    const place = this.#log.append(version, sub);
    const { key, modRevision: revision } = version;
    const change = new StoredChange(key, { type: changeType(version.version), revision }, place);
    // Most transactions have one change. An array that grows from zero would get space for seventeen.
    if (this.#changes.length === 0) this.#changes = [change];
    else this.#changes.push(change);
  }

  /** Ends the transaction and returns its changes. A transaction without changes has no effect. */
  endTransaction(): readonly Change[] {
    const changes = this.#changes;
    if (changes.length > 0) {
      this.#revision++;
      this.#changes = [];
      this.#sub = 0;
    }
    return changes;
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
    this.#walk.start();
  }

  /** Whether superseded versions may still take space. */
  get isCompacting(): boolean {
    return this.#walk.isUnderWay || this.#cleaner.dyingCount > 0;
  }

  /**
   * Heap bytes used by keys that were deleted at the compacted revision. The next compaction
   * removes these keys.
   */
  get keptDeletionBytes(): number {
    return this.#walk.keptDeletionBytes;
  }

  /** Whether `compactStep` has work to do: the clean-up of a compaction, or blocks to merge. */
  get wantsCleanUp(): boolean {
    return this.isCompacting || this.#cleaner.isSweeping || this.#cleaner.wantsMerge;
  }

  /** Whether a multi-step read still needs versions that the clean-up would remove. */
  get isCleanUpHeld(): boolean {
    for (const revision of this.#pins.keys()) if (revision < this.#compactRevision) return true;
    return false;
  }

  /**
   * Continues the clean-up. Each call does about as much work as copying `versionsMax` versions.
   * Returns true if nothing is left to do. The caller commits the backend's batch. If the clean-up
   * is held up by a reader, the caller tries again later.
   */
  compactStep(versionsMax: number): boolean {
    const isWalkNext =
      this.#walk.isUnderWay && !this.#cleaner.isSweeping && this.#cleaner.dyingCount < DYING_MAX;
    if (isWalkNext && this.isCleanUpHeld) return false;
    if (isWalkNext) this.#walk.step(versionsMax);
    else if (this.wantsCleanUp) this.#cleaner.sweep(versionsMax);
    return !this.wantsCleanUp;
  }

  // ── Hashing ──────────────────────────────────────────────────────────────────────────────────

  /**
   * Computes the hash that members compare with each other. The generator pauses regularly, so that
   * the caller can do other work. Throws `StoreError` if a compaction overtakes it.
   */
  hash(asked: number): Generator<undefined, HashResult> {
    return this.#hash(asked, () => new StateHash());
  }

  /** Like `hash`, but computes etcd's hash and leaves out the `hidden` keys. */
  hashKv(asked: number, hidden?: KeyRange): Generator<undefined, HashResult> {
    return this.#hash(asked, (range) => new EtcdHash(this.index, range), hidden);
  }

  *#hash(
    asked: number,
    hashOf: (range: RetainedRange) => VersionHash,
    hidden?: KeyRange,
  ): Generator<undefined, HashResult> {
    const range = { revision: this.readRevision(asked), compactRevision: this.#compactRevision };
    const hash = hashOf(range);
    const steps = visitRetainedVersions(this, range, (version) => {
      if (hidden && contains(hidden, toBinaryString(version.head.key))) return;
      const isKeptForWatches =
        version.revision.main === range.compactRevision && this.#isSuperseded(version);
      if (!isKeptForWatches) hash.add(version);
    });
    while (!steps.next().done) {
      yield undefined;
      if (this.#compactRevision !== range.compactRevision) throw new StoreError("compacted");
    }
    return { hash: hash.value, ...range };
  }

  /**
   * Whether the same transaction changed the key again after this version. etcd and earlier Sagong
   * releases remove such a version when they compact at its revision, so hashes must skip it.
   */
  #isSuperseded({ head, revision: { main, sub } }: RetainedVersion): boolean {
    const history = this.index.get(this.index.textOf(head.key));
    return history?.subAt(history.positionAt(main)) !== sub;
  }
}

function changeAt(revision: number, place: VersionLocation): Change {
  const bytes = place.source.at(place.position);
  const head = new VersionHead(bytes);
  head.read(0, bytes.length);
  const key = toBinaryString(head.key);
  return new StoredChange(key, { type: changeType(head.version), revision }, place);
}
