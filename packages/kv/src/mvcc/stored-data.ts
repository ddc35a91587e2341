/**
 * The blocks of versions together with what is derived from them: their directory, the key index
 * and the lease index. One record in the database is the root of the derived data.
 *
 * O1 the record and the directory's pages are in the same batch as the blocks that they describe.
 * O2 the runs hold all changes up to `indexedRevision`, and the blocks hold all later changes.
 * O3 the derived data can always be built again from the blocks (index-builder.ts).
 * O4 the record names no run with uncommitted changes.
 */
import { IndexRecord } from "../gen/store.ts";
import {
  type Backend,
  type DeferredWriter,
  INDEX_RECORD_KEY,
  type IndexFiles,
  type WritePair,
} from "./backend.ts";
import { sealValue } from "./checksummed-value.ts";
import type { DiskReads } from "./disk-reads.ts";
import { KeyIndex } from "./keys/key-index.ts";
import type { Run } from "./keys/run.ts";
import type { Offload } from "./running-job.ts";
import type { StoreLimits } from "./store-limits.ts";
import { VersionLog } from "./version-log.ts";
import { LeaseIndex } from "./keys/lease-index.ts";
import type { IndexEntry } from "./keys/index-entry.ts";

export const INDEX_FORMAT = 1;

type RunRecords = Pick<IndexRecord, "runs" | "cleanedRevision" | "deadEntries" | "leases">;

export class StoredData implements DeferredWriter {
  readonly log: VersionLog;
  readonly index: KeyIndex;
  readonly leases: LeaseIndex;
  readonly files: IndexFiles;
  readonly limits: StoreLimits;
  indexedRevision = 1;
  /** The size of the values after that revision. */
  unindexedBytes = 0;
  /** Without trust, the record is deleted, so that the next start builds the derived data again. */
  #isTrusted = true;
  #isRecordStale = false;
  #writtenChanges = 0;
  /** The runs before the first `spill` of a batch (O4). */
  #committedRuns: RunRecords | undefined;

  constructor(backend: Backend, limits: StoreLimits) {
    this.files = backend.indexFiles;
    this.limits = limits;
    this.log = new VersionLog(backend, limits);
    this.index = new KeyIndex(backend.indexFiles, limits);
    this.leases = new LeaseIndex(new KeyIndex(backend.indexFiles, limits, this.index));
  }

  /** Called when the store begins to serve this data. Until then, all reads block. */
  readThrough(reads: DiskReads): void {
    this.log.directory.reads = reads;
    this.index.runSet.pages.reads = reads;
  }

  /** The entry must be later than all others. `leaseBefore` is the lease that its key had. */
  add(entry: IndexEntry, leaseBefore: bigint): void {
    this.index.add(entry);
    this.leases.add(entry, leaseBefore);
  }

  get wantsCheckpoint(): boolean {
    return this.index.recentShare + this.leases.index.recentShare >= 1;
  }

  get isMerging(): boolean {
    return this.index.runSet.isMerging || this.leases.index.runSet.isMerging;
  }

  /** Returns false if all merges wait for another thread, or if there are none. */
  mergeStep(bytesMax: number, offload?: Offload): boolean {
    const hasWork = this.index.runSet.mergeStep(bytesMax, offload);
    return this.leases.index.runSet.mergeStep(bytesMax, offload) || hasWork;
  }

  finishMerges(): void {
    this.index.runSet.finishMerge();
    this.leases.index.runSet.finishMerge();
  }

  get runs(): readonly Run[] {
    return [...this.index.runSet.runs, ...this.leases.index.runSet.runs];
  }

  get #runRecords(): RunRecords {
    return { ...this.index.runSet.record, leases: this.leases.index.runSet.record };
  }

  get #runChanges(): number {
    return this.index.runSet.changes + this.leases.index.runSet.changes;
  }

  setTrusted(isTrusted: boolean): void {
    this.#isTrusted = isTrusted;
    this.#isRecordStale = true;
  }

  /** Moves the recent changes into a run. They end at `revision`, and must all be committed. */
  checkpoint(revision: number): void {
    this.writeRuns();
    this.indexedRevision = revision;
    this.unindexedBytes = 0;
    this.#committedRuns = undefined;
  }

  /**
   * Moves uncommitted changes into a run, so that a large batch needs little heap. No merge may finish
   * until the checkpoint at the batch's end.
   */
  spill(): void {
    this.#committedRuns ??= this.#runRecords;
    this.writeRuns();
  }

  writeRuns(): void {
    this.index.checkpoint();
    this.leases.index.checkpoint();
  }

  get hasSpilled(): boolean {
    return this.#committedRuns !== undefined;
  }

  get waitingBytes(): number {
    return this.log.waitingBytes;
  }

  get hasCommitted(): boolean {
    const hasNewRuns = this.#runChanges !== this.#writtenChanges;
    const { hasCommitted, directory } = this.log;
    return hasCommitted || directory.hasChanges || hasNewRuns || this.#isRecordStale;
  }

  onCommit(): void {
    this.log.onCommit();
  }

  onWrite(write: WritePair): void {
    if (!this.hasCommitted) return;
    const { log, indexedRevision } = this;
    log.onWrite(write);
    log.directory.writeChanges(write);
    const record = IndexRecord.encode({
      format: INDEX_FORMAT,
      blocksSum: log.check.sum,
      directorySum: log.directory.sum,
      indexedRevision,
      ...(this.#committedRuns ?? this.#runRecords),
    });
    write(INDEX_RECORD_KEY, this.#isTrusted ? sealValue(INDEX_RECORD_KEY, record) : undefined);
    this.#writtenChanges = this.#runChanges;
    this.#isRecordStale = false;
  }

  onReplaced(): void {
    this.log.onReplaced();
  }
}
