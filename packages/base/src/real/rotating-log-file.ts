/**
 * A log file. Each line is written at once, so that the last lines are there however the process
 * ends. With rotation, a full file is renamed with the current time, like the files of etcd's
 * logger (lumberjack), and a new one is started. Old files are removed by number and age. If the
 * disk refuses a write, this is reported once and the line is lost: a process does not stop because
 * of its log.
 */
import {
  closeSync,
  createReadStream,
  createWriteStream,
  fstatSync,
  mkdirSync,
  openSync,
  writeSync,
} from "node:fs";
import { readdir, unlink } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { type Clock, errorText } from "@sagong/base";
import { renamePathSync, renamePath } from "./platform/rename-path.ts";

export interface LogFileRotation {
  /** Maximum size of a file. A line that would exceed it starts a new file. */
  readonly bytesMax: number;
  /** Number of old files to keep; 0 keeps all. */
  readonly keptMax: number;
  /** Maximum age of old files; 0 keeps them forever. */
  readonly ageMsMax: number;
  readonly isLocalTime: boolean;
  readonly compresses: boolean;
}

export interface LogFileOptions {
  readonly rotation?: LogFileRotation | undefined;
  readonly clock: Pick<Clock, "wallMs">;
  /** Called once if the file cannot be written any more. */
  readonly onError: (sentence: string) => void;
}

const DIR_MODE = 0o744;
const FILE_MODE = 0o600;

export class RotatingLogFile {
  readonly #path: string;
  readonly #options: LogFileOptions;
  #fd: number;
  #bytes: number;
  #hasFailed = false;
  #cleaningUp = Promise.resolve();

  /** Opens the file. Throws the system's error if that fails. */
  constructor(path: string, options: LogFileOptions) {
    this.#path = path;
    this.#options = options;
    mkdirSync(dirname(path), { recursive: true, mode: DIR_MODE });
    this.#fd = openSync(path, "a", FILE_MODE);
    this.#bytes = fstatSync(this.#fd).size;
  }

  /** Writes `text`. Returns false if the disk refused it. */
  write(text: string | Uint8Array): boolean {
    const bytes = typeof text === "string" ? Buffer.from(text) : text;
    const { rotation } = this.#options;
    try {
      const isFull = rotation && this.#bytes > 0 && this.#bytes + bytes.length > rotation.bytesMax;
      if (isFull) this.#rotate(rotation);
      writeSync(this.#fd, bytes);
      this.#bytes += bytes.length;
      this.#hasFailed = false;
      return true;
    } catch (error) {
      this.#fail(error);
      return false;
    }
  }

  /** Resolves when old files are also compressed and removed. */
  async close(): Promise<void> {
    closeSync(this.#fd);
    await this.#cleaningUp;
  }

  #rotate(rotation: LogFileRotation): void {
    renamePathSync(this.#path, this.#rotatedPath(rotation));
    const next = openSync(this.#path, "a", FILE_MODE);
    closeSync(this.#fd);
    this.#fd = next;
    this.#bytes = 0;
    this.#cleaningUp = this.#cleaningUp
      .then(() => this.#cleanUp(rotation))
      .catch((error: unknown) => this.#fail(error));
  }

  /** The new name of a full file: `etcd.log` becomes `etcd-2026-01-31T12-00-00.000.log`. */
  #rotatedPath({ isLocalTime }: LogFileRotation): string {
    const wallMs = this.#options.clock.wallMs();
    const offsetMs = isLocalTime ? new Date(wallMs).getTimezoneOffset() * 60_000 : 0;
    const time = new Date(wallMs - offsetMs).toISOString().slice(0, -1).replaceAll(":", "-");
    const { stem, extension } = this.#name;
    return join(dirname(this.#path), `${stem}-${time}${extension}`);
  }

  get #name(): { readonly stem: string; readonly extension: string } {
    const extension = extname(this.#path);
    return { stem: basename(this.#path, extension), extension };
  }

  async #cleanUp({ keptMax, ageMsMax, isLocalTime, compresses }: LogFileRotation): Promise<void> {
    const folder = dirname(this.#path);
    const { stem, extension } = this.#name;
    const nowMs = this.#options.clock.wallMs();
    const old = (await readdir(folder)).flatMap((name) => {
      const rest = name.startsWith(`${stem}-`) ? name.slice(stem.length + 1) : "";
      const [, day, hours, minutes, seconds, end] =
        /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})(.*)$/.exec(rest) ?? [];
      if (day === undefined || (end !== extension && end !== `${extension}.gz`)) return [];
      const zone = isLocalTime ? "" : "Z";
      return [{ name, madeMs: Date.parse(`${day}T${hours}:${minutes}:${seconds}${zone}`) }];
    });
    const newestFirst = old.toSorted((a, b) => b.madeMs - a.madeMs);
    for (const [i, { name, madeMs }] of newestFirst.entries()) {
      const path = join(folder, name);
      const isTooMany = keptMax > 0 && i >= keptMax;
      const isTooOld = ageMsMax > 0 && nowMs - madeMs > ageMsMax;
      if (isTooMany || isTooOld) await unlink(path);
      else if (compresses && !name.endsWith(".gz")) await compress(path);
    }
  }

  #fail(error: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#options.onError(`Cannot write the log ${this.#path}: ${errorText(error)}`);
  }
}

async function compress(path: string): Promise<void> {
  const target = createWriteStream(`${path}.gz.tmp`, { mode: FILE_MODE });
  await pipeline(createReadStream(path), createGzip(), target);
  await renamePath(`${path}.gz.tmp`, `${path}.gz`);
  await unlink(path);
}
