/**
 * Writes the changes of one run. `append` puts a record into a temporary file, the segment, and does
 * not wait for the storage. So the watch keeps up while a bucket is away, and memory stays bounded.
 *
 *     append ──▶ segment ──what is new, at each interval──▶ small file
 *                        ──all of it, when it is full─────▶ merged file, which replaces the small ones
 *
 * W1 files are written in order, and each is retried until it is stored.
 * W2 a run removes only its own small files, and only after their merged file is stored.
 * W3 a record without changes is held back until a change follows, so an idle store uploads nothing.
 */
import { addAbortListener } from "node:events";
import type { FileHandle } from "node:fs/promises";
import { type Clock, errorText, sleep } from "@sagong/base";
import { writeAll } from "@sagong/base/real";
import type { Event } from "../../gen/kv.ts";
import { BackupRecord } from "../../gen/store.ts";
import { fileName, markOf, NONE, type Run } from "./backup-files.ts";
import type { BackupStorage, Chunks } from "./backup-storage.ts";
import { encodeRecord, fileHead } from "./change-records.ts";
import { openScratchFile, readRange } from "./scratch-file.ts";

export interface WriterOptions {
  readonly storage: BackupStorage;
  readonly recipients: readonly string[];
  readonly clusterId: bigint;
  readonly clock: Clock;
  /** Ends all writes. Records that are not stored by then are dropped. */
  readonly signal: AbortSignal;
  readonly tell: (text: string) => void;
}

export interface Position {
  readonly run: Run;
  readonly revision: number;
  readonly mark: string;
}

interface Offset extends Position {
  readonly bytes: number;
  /** Number of writes to any segment up to here. */
  readonly count: number;
  readonly timeMs: number;
}

interface Segment {
  readonly file: FileHandle;
  readonly start: Offset;
  stored: Offset;
  end: Offset;
  readonly names: string[];
  isFull: boolean;
}

/** A segment is full at this size, or after this many small files: ten minutes for a bucket. */
const SEGMENT_BYTES = 16 * 1024 * 1024;
const SEGMENT_FILES = 500;
/** Fewer files are not worth the two requests of a merge. */
const MERGED_FILES_MIN = 16;
/** A storage with more waiting merges is too slow to get every change twice. */
const MERGES_MAX = 4;
/** At this backlog of 4 GiB, `append` waits, and the store keeps the changes until it compacts. */
const SEGMENTS_MAX = 128;
const RETRY_MS = 2_000;

export class ChangeWriter {
  /** The name of the last snapshot. Each file repeats it, so that a reader can tell if it is gone. */
  snapshot = "";
  readonly #options: WriterOptions;
  readonly #segments: Segment[] = [];
  readonly #merges = new Set<Promise<void>>();
  #last: Position;
  #stored: Offset | undefined;
  #heldBack: BackupRecord | undefined;
  /** Whether the last record is of late changes. The next one begins a period with times. */
  #lacksTime = false;
  #appending: Promise<void> = Promise.resolve();
  #sending: Promise<void> | undefined;
  #writes = 0;
  #sentMs = -Infinity;
  /** Resolves whenever a file has been stored, and when the sending ends. */
  #progress = Promise.withResolvers<void>();

  /** The changes continue after `start.revision`. */
  constructor(options: WriterOptions, start: Position) {
    this.#options = options;
    this.#last = start;
  }

  /** The end of all appended records. */
  get last(): Position {
    return this.#last;
  }

  /** The end of the stored records, and when it was appended. Undefined before the first file. */
  get stored(): (Position & { readonly timeMs: number }) | undefined {
    return this.#stored;
  }

  /** Begins another run, because the changes up to `start.revision` are missing. */
  restart(start: Position): Promise<void> {
    return this.#inOrder(async () => {
      this.#heldBack = undefined;
      this.#last = start;
    });
  }

  /**
   * Whether the store's events differ from the backup's events for the same revision. If so, it is
   * another store, or it was restored and its history has diverged.
   */
  contradicts(events: readonly Event[]): boolean {
    const mark = markOf(this.#options.recipients, events, this.#last.revision);
    if (this.#last.mark === NONE) this.#last = { ...this.#last, mark };
    return mark !== NONE && mark !== this.#last.mark;
  }

  /** Waits only if the backlog is at its limit, and until `signal` is aborted. */
  async append(record: BackupRecord, signal: AbortSignal): Promise<void> {
    await this.#waitUntil(() => this.#segments.length < SEGMENTS_MAX, signal);
    await this.#inOrder(async () => {
      // Writes to a folder cost nothing, and there the time of an idle store can be restored at once.
      const isFree = this.#options.storage.folder !== undefined;
      const isHeldBack = record.events.length === 0 && !isFree && !this.#lacksTime;
      this.#lacksTime = record.timeMs === 0;
      if (!isHeldBack) await this.#write(this.#heldBack ? [this.#heldBack, record] : [record]);
      this.#heldBack = isHeldBack ? record : undefined;
    });
  }

  /** Resolves when all records so far are stored, in at least one new file. */
  async flush(signal: AbortSignal): Promise<void> {
    let count = 0;
    await this.#inOrder(async () => {
      await this.#write(this.#heldBack ? [this.#heldBack] : []);
      this.#heldBack = undefined;
      count = this.#writes;
    });
    await this.#waitUntil(() => (this.#stored?.count ?? 0) >= count, signal);
  }

  /** Waits until all is stored, or until the signal ends the writes. */
  async close(): Promise<void> {
    if (this.#heldBack && !this.#options.signal.aborted) await this.#write([this.#heldBack]);
    await this.#sending;
    await Promise.all(this.#merges);
    for (const { file } of this.#segments.splice(0)) await file.close();
  }

  async #waitUntil(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    while (!isDone()) {
      signal.throwIfAborted();
      using _ = addAbortListener(signal, () => this.#announceProgress());
      await this.#progress.promise;
    }
  }

  #inOrder(step: () => Promise<void>): Promise<void> {
    return (this.#appending = this.#appending.then(step));
  }

  async #write(records: readonly BackupRecord[]): Promise<void> {
    const { clock, recipients } = this.#options;
    const segment = await this.#openSegment();
    const encoded = records.map(encodeRecord);
    if (encoded.length > 0) await writeAll(segment.file.fd, encoded, segment.end.bytes);
    const { events = [], revision = this.#last.revision } = records.at(-1) ?? {};
    if (events.length > 0) {
      this.#last = { run: this.#last.run, revision, mark: markOf(recipients, events, revision) };
    }
    const bytes = encoded.reduce((sum, { length }) => sum + length, segment.end.bytes);
    segment.end = { ...this.#last, bytes, count: ++this.#writes, timeMs: clock.wallMs() };
    this.#sending ??= this.#send();
  }

  async #openSegment(): Promise<Segment> {
    const last = this.#segments.at(-1);
    const hasRoom = last && !last.isFull && last.end.bytes < 2 * SEGMENT_BYTES;
    if (hasRoom && last.start.run === this.#last.run) return last;

    const file = await openScratchFile(scratchFolder(this.#options));
    const start = { ...this.#last, bytes: 0, count: 0, timeMs: 0 };
    const segment = { file, start, stored: start, end: start, names: [], isFull: false };
    this.#segments.push(segment);
    return segment;
  }

  /** Runs until nothing is left to store. */
  async #send(): Promise<void> {
    const { clock, signal, storage } = this.#options;
    await Promise.resolve(); // The caller first sets `#sending`.
    for (let [segment, next] = this.#segments; segment; [segment, next] = this.#segments) {
      if (signal.aborted || (segment.stored === segment.end && !next)) break;
      if (segment.stored === segment.end) {
        this.#segments.shift();
        this.#beginMerge(segment);
        continue;
      }
      const waitMs = next ? 0 : this.#sentMs + storage.writeEveryMs - clock.monotonicMs();
      if (waitMs > 0) await sleep(clock, waitMs, signal);
      this.#sentMs = clock.monotonicMs();
      const { stored, end, names } = segment;
      segment.isFull = end.bytes >= SEGMENT_BYTES || names.length + 1 >= SEGMENT_FILES;
      if (!(await this.#storeWithRetries(segment, stored, end))) break;
      names.push(nameOf(stored, end));
      this.#stored = segment.stored = end;
      this.#announceProgress();
    }
    this.#sending = undefined;
    this.#announceProgress();
  }

  #announceProgress(): void {
    this.#progress.resolve();
    this.#progress = Promise.withResolvers();
  }

  #storeWithRetries({ file }: Segment, start: Offset, end: Offset): Promise<boolean> {
    const { clusterId, signal, storage } = this.#options;
    const name = nameOf(start, end);
    const head = { clusterId, revision: start.revision, name, snapshot: this.snapshot };
    const content = async function* (): Chunks {
      yield fileHead();
      yield encodeRecord(BackupRecord.create({ ...head, sizeBytes: end.bytes - start.bytes }));
      yield* readRange(file, start.bytes, end.bytes);
    };
    return withRetries(this.#options, () => storage.write(name, content(), signal));
  }

  #beginMerge(segment: Segment): void {
    const { recipients, signal, storage, tell } = this.#options;
    const { file, start, end, names } = segment;
    const isWorthwhile = names.length >= MERGED_FILES_MIN && this.#merges.size < MERGES_MAX;
    const merge = async (): Promise<void> => {
      await using _ = file;
      if (!isWorthwhile || !(await this.#storeWithRetries(segment, start, end))) return;
      const small = names.filter((name) => name !== nameOf(start, end));
      await storage.remove(recipients.length > 0 ? small.map((n) => `${n}.age`) : small, signal);
    };
    const merging = merge()
      .catch((error: unknown) => tell(`cannot remove merged files: ${errorText(error)}`))
      .finally(() => this.#merges.delete(merging));
    this.#merges.add(merging);
  }
}

/** Repeats `write` until it succeeds. Resolves with false if the signal has ended it. */
export async function withRetries(
  { clock, signal, storage, tell }: WriterOptions,
  write: () => Promise<void>,
): Promise<boolean> {
  for (let told: string | undefined; !signal.aborted; await sleep(clock, RETRY_MS, signal)) {
    try {
      await write();
      if (told !== undefined) tell(`${storage.location} can be written again`);
      return true;
    } catch (error) {
      if (signal.aborted || errorText(error) === told) continue;
      told = errorText(error);
      tell(`cannot write to ${storage.location}: ${told}; retrying`);
    }
  }
  return false;
}

/** A backup's own folder has room for a snapshot, but an encrypted one must get no plain data. */
export function scratchFolder({ recipients, storage }: WriterOptions): string | undefined {
  return recipients.length === 0 ? storage.folder : undefined;
}

function nameOf(start: Offset, end: Offset): string {
  return fileName({ ...end, kind: "changes", after: start.revision });
}
