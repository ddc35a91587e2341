/**
 * Writes a container's output as CRI log lines, `<RFC3339Nano> stdout F <line>`, to a file that is
 * rotated by size. Long lines are split, and all pieces except the last are marked P (partial).
 * Owns the file. Works with any data source.
 */
import {
  createWriteStream,
  existsSync,
  mkdirSync,
  openSync,
  statSync,
  type WriteStream,
} from "node:fs";
import { dirname } from "node:path";
import type { Clock } from "@sagong/base";
import { LOG_BYTES_MAX, LOG_FILES_MAX, renameLogs } from "../records/rotate-log.ts";

export type LogStreamName = "stdout" | "stderr";

export interface CriLogWriterOptions {
  readonly path: string;
  readonly clock: Clock;
  /** Called when lines are lost because the file cannot be written, for example because the disk is full. */
  readonly onError: (error: unknown) => void;
  /** Like the kubelet's containerLogMaxSize. */
  readonly maxFileBytes?: number;
  /** Like the kubelet's containerLogMaxFiles. Includes the current file. */
  readonly maxFiles?: number;
}

/** Maximum length of a record's text: 16 KiB as in containerd. */
const MAX_LINE_BYTES = 16 * 1024;
const NEWLINE = 0x0a;
/**
 * Defines how long to drop lines after a failed write. After this time, the writer tries the file
 * again.
 */
const RETRY_AFTER_MS = 5_000;

export class CriLogWriter {
  readonly #options: Required<CriLogWriterOptions>;
  readonly #pending = new Map<LogStreamName, Buffer>();
  #file: WriteStream;
  #fileBytes: number;
  #brokenAtMs: number | undefined;

  constructor(options: CriLogWriterOptions) {
    this.#options = {
      maxFileBytes: LOG_BYTES_MAX,
      maxFiles: LOG_FILES_MAX,
      ...options,
    };
    mkdirSync(dirname(options.path), { recursive: true });
    this.#fileBytes = existsSync(options.path) ? statSync(options.path).size : 0;
    this.#file = this.#open();
  }

  /** Returns false if the caller should pause its source until the callback of `onDrain` is called. */
  write(stream: LogStreamName, chunk: Buffer): boolean {
    const before = this.#pending.get(stream);
    let rest = before && before.length > 0 ? Buffer.concat([before, chunk]) : chunk;
    const records: Buffer[] = [];
    for (;;) {
      const newline = rest.indexOf(NEWLINE);
      if (newline >= 0 && newline <= MAX_LINE_BYTES) {
        records.push(this.#formatRecord(stream, "F", rest.subarray(0, newline)));
        rest = rest.subarray(newline + 1);
      } else if (rest.length > MAX_LINE_BYTES) {
        records.push(this.#formatRecord(stream, "P", rest.subarray(0, MAX_LINE_BYTES)));
        rest = rest.subarray(MAX_LINE_BYTES);
      } else {
        break;
      }
    }
    this.#pending.set(stream, rest);
    return records.length === 0 || this.#append(Buffer.concat(records));
  }

  onDrain(callback: () => void): void {
    this.#file.once("drain", callback);
  }

  /** Writes what is left of unfinished lines and closes the file. */
  close(): Promise<void> {
    for (const [stream, rest] of this.#pending) {
      if (rest.length > 0) this.#append(this.#formatRecord(stream, "P", rest));
    }
    this.#pending.clear();
    if (this.#brokenAtMs !== undefined) return Promise.resolve();
    return new Promise((resolve) => {
      this.#file.once("close", () => resolve());
      this.#file.end();
    });
  }

  #formatRecord(stream: LogStreamName, tag: "F" | "P", line: Buffer): Buffer {
    const time = new Date(this.#options.clock.wallMs()).toISOString().replace("Z", "000000Z");
    return Buffer.concat([Buffer.from(`${time} ${stream} ${tag} `), line, Buffer.from("\n")]);
  }

  #append(records: Buffer): boolean {
    if (!this.#isWritable(records.length)) return true;
    this.#fileBytes += records.length;
    return this.#file.write(records);
  }

  /**
   * Returns false if the data must be dropped: a full disk or a missing folder must not end the
   * container.
   */
  #isWritable(bytes: number): boolean {
    const { clock, maxFileBytes, onError } = this.#options;
    const isBroken = this.#brokenAtMs !== undefined;
    if (isBroken && clock.monotonicMs() - (this.#brokenAtMs ?? 0) < RETRY_AFTER_MS) return false;
    try {
      if (isBroken) this.#file = this.#open();
      this.#brokenAtMs = undefined;
      if (this.#fileBytes > 0 && this.#fileBytes + bytes > maxFileBytes) this.#rotate();
      return true;
    } catch (error) {
      this.#brokenAtMs = clock.monotonicMs();
      onError(error);
      return false;
    }
  }

  #open(): WriteStream {
    // Opened synchronously, so that no rename can happen before the stream has opened its file.
    const fd = openSync(this.#options.path, "a", 0o640);
    const file = createWriteStream(this.#options.path, { fd });
    file.on("error", (error) => {
      this.#brokenAtMs = this.#options.clock.monotonicMs();
      this.#options.onError(error);
      file.emit("drain"); // A paused source must not wait for a broken file.
    });
    return file;
  }

  #rotate(): void {
    const { path, maxFiles } = this.#options;
    this.#file.end();
    renameLogs(path, maxFiles);
    this.#file = this.#open();
    this.#fileBytes = 0;
  }
}
