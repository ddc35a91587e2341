/**
 * The segment that is being written. Each record is appended with a write that returns when it is
 * on disk. Zeros are written ahead in the background: a write that changes
 * neither the file's size nor its blocks needs no commit of the file system's journal (measured on
 * ext4: 0.28 → 0.13 ms for 30 KB). etcd prepares its segments for the same reason.
 *
 * Z1 zeros are written only after all appended records. An append that reaches beyond the prepared
 * zeros waits until more are prepared.
 * Z2 files are never reused: after the last record there are only zeros or a torn record.
 * Z3 a disk that is too full for zeros may still have room for records. If it is, no more zeros are
 * prepared.
 */
import { totalByteLength, hasCode } from "@sagong/base";
import type { LogFile, LogFiles } from "./log-files.ts";

interface SegmentFileOptions {
  readonly files: LogFiles;
  readonly name: string;
  /** Zeros are written ahead up to this size. Records may go beyond it. */
  readonly sizeBytes: number;
  readonly grantBytes?: ((wantedBytes: number) => Promise<number>) | undefined;
}

/** Bytes written ahead at a time: 5 ms for a disk that writes 1 GB/s. */
const STEP_BYTES = 4 * 1024 * 1024;
/** A granted step is rounded up to whole pages. */
const PAGE_BYTES = 4_096;
const NO_ROOM = ["ENOSPC", "EDQUOT", "EFBIG"] as const;

export class SegmentFile {
  /** Zeros are prepared up to this size. */
  #sizeBytes: number;
  readonly #file: LogFile;
  #stepBytes: number = STEP_BYTES;
  readonly #grantBytes: SegmentFileOptions["grantBytes"];
  /** Size of the last step. It is smaller on a nearly full disk. */
  #grantedBytes = PAGE_BYTES;
  #end: number;
  #preparedTo: number;
  #preparing: Promise<void> | undefined;

  private constructor(file: LogFile, at: SegmentFileOptions & { readonly end: number }) {
    this.#grantBytes = at.grantBytes;
    this.#file = file;
    this.#sizeBytes = at.sizeBytes;
    this.#end = at.end;
    this.#preparedTo = file.sizeBytes;
  }

  /** `stepBytes` is the number of zeros that are written ahead at a time. */
  static async create(
    options: SegmentFileOptions,
    stepBytes: number = STEP_BYTES,
  ): Promise<SegmentFile> {
    await options.grantBytes?.(PAGE_BYTES);
    const segment = new SegmentFile(await options.files.create(options.name), {
      ...options,
      end: 0,
    });
    segment.#stepBytes = stepBytes;
    return segment;
  }

  /**
   * Opens a segment to continue after its last record, at `end`. The rest of the file must be
   * zeros. Syncs everything before `end`, because a killed process may have left that data only in
   * the cache.
   */
  static async open(options: SegmentFileOptions, end: number): Promise<SegmentFile> {
    const { files, name } = options;
    const file = await files.open(name);
    try {
      await file.sync();
      return new SegmentFile(file, { ...options, end });
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** The position of the next record. */
  get end(): number {
    return this.#end;
  }

  /** Appends a record. Resolves when it is on disk. Calls must not overlap. */
  async append(parts: readonly Uint8Array[]): Promise<void> {
    const end = this.#end + totalByteLength(parts);
    while (end > this.#preparedTo && (this.#preparing || this.#preparedTo < this.#sizeBytes)) {
      await this.#preallocate();
    }
    if (end > this.#preparedTo) await this.#grantBytes?.(end - this.#end);
    await this.#file.writeDurably(parts, this.#end);
    this.#end = end;
    const isLow =
      this.#preparedTo - end < this.#grantedBytes / 2 && this.#preparedTo < this.#sizeBytes;
    // The append that needs the room will report the failure.
    if (isLow) this.#preallocate().catch(() => {});
  }

  async close(): Promise<void> {
    await this.#preparing?.catch(() => {}); // No more records will be appended there.
    await this.#file.close();
  }

  /** Prepares more zeros. A full disk is no failure (Z3). After any other failure the promise stays rejected. */
  #preallocate(): Promise<void> {
    this.#preparing ??= this.#writeZeros()
      .catch((error: unknown) => {
        if (!NO_ROOM.some((code) => hasCode(error, code))) throw error;
        this.#sizeBytes = 0;
      })
      .then(() => {
        this.#preparing = undefined;
      });
    return this.#preparing;
  }

  async #writeZeros(): Promise<void> {
    const from = Math.max(this.#preparedTo, this.#end);
    const wanted = Math.min(this.#stepBytes, this.#sizeBytes - from);
    const granted = this.#grantBytes ? await this.#grantBytes(wanted) : wanted;
    this.#grantedBytes = PAGE_BYTES * Math.max(1, Math.ceil(granted / PAGE_BYTES));
    const to = from + Math.min(wanted, this.#grantedBytes);
    await this.#file.writeZeros(to - from, from);
    await this.#file.sync();
    this.#preparedTo = to;
  }
}
