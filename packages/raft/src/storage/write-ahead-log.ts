/**
 * The log in segment files in one folder, named by sequence: `0000000000000001.wal`, … Batches are
 * appended to the last segment, with one write per batch that returns when it is on disk.
 * Compaction removes a segment when the state machine has all of its entries.
 *
 * F1 a segment begins with its identity, the hard state and the snapshot mark, so that earlier
 * segments can be removed without losing them.
 * F2 only the last record of the last segment may be torn; it is cut off on opening.
 * F3 everything that was found on opening is synced before the member relies on it: the previous
 * process may have been killed between a write, or a new segment, and its sync.
 * F4 after a failed write or fsync this object writes nothing more.
 */
import { errorText } from "@sagong/base";
import type { HardState, LogIndex, SnapshotMetadata } from "../core/types.ts";
import { ENTRY_FORMAT } from "./entry-format.ts";
import type { LogFiles } from "./log-files.ts";
import {
  type CompactOptions,
  type LogBatch,
  type LogStorage,
  LogStorageError,
  type StoredLog,
} from "./log-storage.ts";
import { hardStateToMessage, snapshotToMessage } from "./record-codec.ts";
import { encodeLogRecord } from "./record-parts.ts";
import { SegmentFile } from "./segment-file.ts";
import { recordHead, scanRecords } from "./segment-format.ts";
import { SegmentReplay } from "./segment-replay.ts";

export interface WriteAheadLogOptions {
  readonly files: LogFiles;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  /** The snapshot mark for a new log. */
  readonly initial: SnapshotMetadata;
  readonly segmentBytes?: number;
  /**
   * Called before the log takes more space, so that the caller can free some. Returns how many of the
   * bytes may be zeros that are written ahead. Default: all.
   */
  readonly grantBytes?: ((wantedBytes: number) => Promise<number>) | undefined;
  /** Reports the duration and the size in bytes of each synced write, for metrics. */
  readonly onFsync?: (seconds: number, bytes: number) => void;
  /** Milliseconds of a monotonic clock, for `onFsync`. */
  readonly nowMs?: () => number;
}

interface Segment {
  readonly name: string;
  readonly sequence: number;
  /** The highest entry index in the segment; 0 if it has no entries. */
  maxIndex: LogIndex;
}

/** A start reads whole segments, including the entries that a compaction has dropped. */
const SEGMENT_BYTES = 16 * 1024 * 1024;
/**
 * An urgent compaction starts a new segment once the current one has at least this size, because
 * the last segment is never removed.
 */
const URGENT_SEGMENT_BYTES = 1024 * 1024;
/** Preallocation step in bytes for a segment that was started on a nearly full disk. */
const URGENT_STEP_BYTES = 256 * 1024;

export class WriteAheadLog implements LogStorage {
  readonly stored: StoredLog;
  readonly #options: WriteAheadLogOptions;
  readonly #segments: Segment[];
  #file: SegmentFile | undefined;
  #hardState: HardState;
  #snapshot: SnapshotMetadata;
  #broken: unknown;

  private constructor(
    options: WriteAheadLogOptions,
    segments: Segment[],
    log: StoredLog,
    file: SegmentFile | undefined,
  ) {
    this.#options = options;
    this.#segments = segments;
    this.stored = log;
    this.#hardState = log.hardState;
    this.#snapshot = log.snapshot;
    this.#file = file;
  }

  /**
   * Opens the log. Rejects with `LogStorageError` if it is damaged, or belongs to another member or
   * another format.
   */
  static async open(options: WriteAheadLogOptions): Promise<WriteAheadLog> {
    const { files } = options;
    await files.make();
    const names = (await files.list()).filter((name) => /^\d{16}\.wal$/.test(name)).toSorted();
    const replay = new SegmentReplay({ ...options, dir: files.dir });
    const segments: Segment[] = [];
    let end = 0;
    for (const [i, name] of names.entries()) {
      const path = `${files.dir}/${name}`;
      const sequence = Number.parseInt(name, 10);
      checkSequence(segments.at(-1), sequence, path);
      const read = await readSegment(files, { name, isLast: i === names.length - 1 });
      const segment: Segment = { name, sequence, maxIndex: 0 };
      for (const payload of read.payloads) {
        segment.maxIndex = Math.max(segment.maxIndex, replay.add(payload, path));
      }
      segments.push(segment);
      end = read.end;
    }
    const log = replay.finish();
    const last = segments.at(-1);
    const sizeBytes = options.segmentBytes ?? SEGMENT_BYTES;
    const file = last
      ? await SegmentFile.open({ ...options, name: last.name, sizeBytes }, end)
      : undefined;
    await files.sync();
    const storage = new WriteAheadLog(options, segments, log, file);
    // If the first record of the last segment was torn off, the segment lacks the data that F1
    // promises.
    if (!last || end === 0) await storage.#runGuarded(() => storage.#newSegment());
    return storage;
  }

  append({ hardState, entries = [] }: LogBatch): Promise<void> {
    return this.#runGuarded(async () => {
      const { segmentBytes = SEGMENT_BYTES } = this.#options;
      if ((this.#file?.end ?? 0) >= segmentBytes) await this.#newSegment();
      const message = hardState ? hardStateToMessage(hardState) : undefined;
      await this.#write(encodeLogRecord({ hardState: message }, entries));
      if (hardState) this.#hardState = hardState;
      const segment = this.#segments.at(-1);
      const last = entries.at(-1);
      if (segment && last) segment.maxIndex = Math.max(segment.maxIndex, last.index);
    });
  }

  compact(snapshot: SnapshotMetadata, { isUrgent }: CompactOptions = {}): Promise<void> {
    return this.#runGuarded(async () => {
      await this.#write(encodeLogRecord({ snapshot: snapshotToMessage(snapshot) }));
      this.#snapshot = snapshot;
      if (isUrgent && (this.#file?.end ?? 0) >= URGENT_SEGMENT_BYTES) {
        await this.#newSegment(URGENT_STEP_BYTES);
      }
      await this.#dropSegments();
    });
  }

  reset(snapshot: SnapshotMetadata): Promise<void> {
    return this.#runGuarded(async () => {
      this.#snapshot = snapshot;
      await this.#write(encodeLogRecord({ snapshot: snapshotToMessage(snapshot), reset: true }));
      for (const segment of this.#segments) segment.maxIndex = 0;
      await this.#newSegment();
      await this.#dropSegments();
    });
  }

  async close(): Promise<void> {
    this.#broken ??= new LogStorageError("Cannot use the log: it is closed");
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
  }

  /** Runs `action`. After the first failure nothing more is written (F4). */
  async #runGuarded(action: () => Promise<void>): Promise<void> {
    if (this.#broken !== undefined) throw this.#broken;
    try {
      await action();
    } catch (error) {
      const why = errorText(error);
      this.#broken = new LogStorageError(
        `Cannot write the raft log in ${this.#options.files.dir}: ${why}`,
        { cause: error },
      );
      throw this.#broken;
    }
  }

  async #write(payload: Uint8Array[]): Promise<void> {
    const file = this.#file;
    if (!file) throw new LogStorageError("no segment is open");
    payload.unshift(recordHead(payload));
    const { nowMs, onFsync } = this.#options;
    const start = nowMs?.() ?? 0;
    await file.append(payload);
    if (nowMs && onFsync) onFsync((nowMs() - start) / 1000, lengthOf(payload));
  }

  async #newSegment(stepBytes?: number): Promise<void> {
    await this.#file?.close();
    this.#file = undefined;
    const sequence = (this.#segments.at(-1)?.sequence ?? 0) + 1;
    const name = `${String(sequence).padStart(16, "0")}.wal`;
    const { files, clusterId, memberId, segmentBytes: sizeBytes = SEGMENT_BYTES } = this.#options;
    this.#file = await SegmentFile.create({ ...this.#options, name, sizeBytes }, stepBytes);
    this.#segments.push({ name, sequence, maxIndex: 0 });
    await this.#write(
      encodeLogRecord({
        identity: { clusterId, memberId, format: ENTRY_FORMAT },
        hardState: hardStateToMessage(this.#hardState),
        snapshot: snapshotToMessage(this.#snapshot),
      }),
    );
    await files.sync();
  }

  /**
   * Removes segments, oldest first, as long as the state machine has all their entries. Always
   * keeps the last segment. Each removal is synced before the next. Otherwise a power loss could
   * keep any subset of the removals, and a log with a gap is refused.
   */
  async #dropSegments(): Promise<void> {
    const { files } = this.#options;
    let first = this.#segments[0];
    while (first && this.#segments.length > 1 && first.maxIndex <= this.#snapshot.index) {
      await files.remove(first.name);
      await files.sync();
      this.#segments.shift();
      first = this.#segments[0];
    }
  }
}

/** Reads a segment's records. Truncates a torn last record where F2 allows one. */
async function readSegment(
  files: LogFiles,
  { name, isLast }: { readonly name: string; readonly isLast: boolean },
): Promise<{ readonly payloads: readonly Uint8Array[]; readonly end: number }> {
  const bytes = await files.read(name);
  const { payloads, end, rest } = scanRecords(bytes);
  if (rest === "corrupt" || (rest === "torn" && !isLast)) {
    throw new LogStorageError(
      `Cannot open the raft log: ${files.dir}/${name} is damaged at offset ${end} of ${bytes.length}, with acknowledged data behind it; restore this member from its peers`,
    );
  }
  if (rest === "torn") await files.truncate(name, end);
  return { payloads, end };
}

function checkSequence(before: Segment | undefined, sequence: number, path: string): void {
  if (before && sequence !== before.sequence + 1) {
    throw new LogStorageError(
      `Cannot open the raft log: a segment is missing before ${path}, expected number ${before.sequence + 1}; restore this member from its peers`,
    );
  }
}

function lengthOf(parts: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const part of parts) bytes += part.length;
  return bytes;
}
