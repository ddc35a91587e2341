/**
 * The files of the key index, beside LevelDB's own files. Appended bytes wait in memory until the
 * backend's next write, and can be read from there.
 *
 *     append ─▶ waiting ──write──▶ in the file ──seal, write──▶ synced ──remove, synced batch──▶ gone
 *
 * X1 a sealed file and its name are on disk before the batch that refers to it is written.
 * X2 a file is removed only after the batch that stops referring to it has been synced.
 * X3 no file is removed while a snapshot reads it.
 * X4 the index never fills the disk. A file without room is held in memory until there is room.
 *    Meanwhile the database has no record of the index (database-folder.ts), so a start builds it again.
 */
import { errorText, totalByteLength } from "@sagong/base";
import type { FileSpan, IndexFiles, Pair } from "../mvcc/backend.ts";
import { BackendError } from "./backend-error.ts";
import type { DatabaseFile, DatabaseFiles } from "./databases.ts";
import type { DiskBudget } from "./disk-budget.ts";
import { PART_BYTES, toFileParts } from "./index-file-parts.ts";

const NAME = /^\d{16}\.keys$/;
/** A long file is synced while it grows, so that its last sync is short. */
const UNSYNCED_BYTES_MAX = 16 * 1024 * 1024;
const CHUNKS_PER_WRITE = 64;
const SNAPSHOT_READ_BYTES = 64 * PART_BYTES;

interface IndexFile {
  readonly number: number;
  /** Undefined until the first write. */
  handle: DatabaseFile | undefined;
  /** The chunks after the first `writtenBytes` of the file. */
  readonly waiting: Uint8Array[];
  writtenBytes: number;
  syncedBytes: number;
  sizeBytes: number;
  state: "growing" | "sealed" | "synced";
  /** "ordered" means that the batch without this file is on its way to the database. */
  removal: "none" | "wanted" | "ordered" | "safe";
  pins: number;
  /** Whether the waiting chunks have found no room (X4). */
  isHeld: boolean;
}

export class DiskIndexFiles implements IndexFiles {
  readonly space: DiskBudget | undefined;
  readonly #folder: DatabaseFiles;
  readonly #files = new Map<number, IndexFile>();
  /** Size of the chunks that wait for the next write. Held files do not count. */
  waitingBytes = 0;
  /** Called between the disk's calls, so that a long series of them does not look like a hanging disk. */
  onProgress: () => void = () => {};

  private constructor(folder: DatabaseFiles, space: DiskBudget | undefined) {
    this.space = space;
    this.#folder = folder;
  }

  static async open(folder: DatabaseFiles, space?: DiskBudget): Promise<DiskIndexFiles> {
    const files = new DiskIndexFiles(folder, space);
    try {
      for (const name of await folder.list()) {
        if (NAME.test(name)) files.#add(Number.parseInt(name, 10), await folder.open(name));
      }
    } catch (error) {
      await files.close();
      throw error;
    }
    return files;
  }

  #add(number: number, handle?: DatabaseFile): IndexFile {
    const sizeBytes = handle?.sizeBytes ?? 0;
    const sizes = { sizeBytes, writtenBytes: sizeBytes, syncedBytes: sizeBytes };
    const state = handle ? "synced" : "growing";
    const file: IndexFile = {
      number,
      handle,
      waiting: [],
      ...sizes,
      state,
      removal: "none",
      pins: 0,
      isHeld: false,
    };
    this.#files.set(number, file);
    return file;
  }

  list(): readonly number[] {
    return [...this.#files.keys()];
  }

  sizeOf(number: number): number {
    return this.#files.get(number)?.sizeBytes ?? 0;
  }

  get sizeBytes(): number {
    return [...this.#files.values()].reduce((sum, file) => sum + file.writtenBytes, 0);
  }

  get heldBytes(): number {
    const held = [...this.#files.values()].filter(({ isHeld }) => isHeld);
    return held.reduce((sum, file) => sum + file.sizeBytes - file.writtenBytes, 0);
  }

  /** Whether a run of the current batch is not on disk (X4). */
  get isIncomplete(): boolean {
    for (const { isHeld, state, removal } of this.#files.values()) {
      if (isHeld && state === "sealed" && (removal === "none" || removal === "wanted")) return true;
    }
    return false;
  }

  append(number: number, bytes: Uint8Array): void {
    const file = this.#files.get(number) ?? this.#add(number);
    file.waiting.push(bytes);
    file.sizeBytes += bytes.length;
    if (!file.isHeld) this.waitingBytes += bytes.length;
  }

  seal(number: number): void {
    const file = this.#files.get(number);
    if (file?.state === "growing") file.state = "sealed";
  }

  remove(number: number): void {
    const file = this.#files.get(number);
    if (file?.removal === "none") file.removal = "wanted";
  }

  /** Returns fewer bytes if the file is too short. Throws `BackendError` if it cannot be read. */
  read(number: number, span: FileSpan): Uint8Array {
    const { handle, bytes, unread } = this.#beginRead(number, span);
    if (!handle || unread.length === 0) return bytes;
    try {
      const count = handle.readSync(unread, span.offset);
      return count === unread.length ? bytes : bytes.subarray(0, count);
    } catch (error) {
      throw readError(number, error);
    }
  }

  async fetch(number: number, span: FileSpan): Promise<Uint8Array> {
    const { handle, bytes, unread } = this.#beginRead(number, span);
    if (!handle || unread.length === 0) return bytes;
    try {
      const count = await handle.read([unread], span.offset);
      return count === unread.length ? bytes : bytes.subarray(0, count);
    } catch (error) {
      throw readError(number, error);
    }
  }

  /** Copies the part of a span that waits in memory. `unread` is the part before it, which is on disk. */
  #beginRead(
    number: number,
    { offset, length }: FileSpan,
  ): { handle: DatabaseFile | undefined; bytes: Uint8Array; unread: Uint8Array } {
    const file = this.#files.get(number);
    if (!file)
      throw new BackendError(`index file ${nameOf(number)} is missing`, { isDamage: true });
    const bytes = new Uint8Array(Math.max(0, Math.min(length, file.sizeBytes - offset)));
    let at = file.writtenBytes - offset;
    const unread = bytes.subarray(0, Math.max(0, at));
    for (const chunk of file.waiting) {
      if (at >= bytes.length) break;
      if (at > -chunk.length)
        bytes.set(chunk.subarray(Math.max(0, -at), bytes.length - at), Math.max(0, at));
      at += chunk.length;
    }
    return { handle: file.handle, bytes, unread };
  }

  // ── Writing: one call at a time ──────────────────────────────────────────────────────────────

  get hasWork(): boolean {
    if (this.waitingBytes > 0) return true;
    for (const file of this.#files.values()) {
      if (file.removal === "wanted") return true;
      if (file.isHeld ? this.#mayResume(file) : file.state === "sealed") return true;
    }
    return false;
  }

  /** Whether a file waits for the next synced batch (X2). */
  get wantsSync(): boolean {
    return [...this.#files.values()].some(({ removal }) => removal === "ordered");
  }

  /** Writes what has happened so far. Call it in the turn in which the next batch is closed. */
  async write(): Promise<void> {
    const work = [...this.#files.values()].map((file) => {
      if (file.removal === "wanted") file.removal = "ordered";
      return { file, chunks: [...file.waiting], isSealed: file.state === "sealed" };
    });
    for (const { file, chunks, isSealed } of work) {
      if (file.isHeld && this.#mayResume(file)) this.#setHeld(file, false);
      while (chunks.length > 0 && !file.isHeld) {
        await this.#writeChunks(file, chunks.splice(0, CHUNKS_PER_WRITE));
      }
      if (file.isHeld) continue;
      if (!isSealed && file.writtenBytes - file.syncedBytes < UNSYNCED_BYTES_MAX) continue;
      await file.handle?.sync();
      this.onProgress();
      file.syncedBytes = file.writtenBytes;
    }
    const sealed = work.filter(({ file, isSealed }) => isSealed && !file.isHeld);
    if (sealed.length === 0) return;
    await this.#folder.syncNames();
    this.onProgress();
    for (const { file } of sealed) file.state = "synced";
  }

  #fits(bytes: number): boolean {
    return bytes <= (this.space?.indexBytesMax ?? Infinity);
  }

  #mayResume(file: IndexFile): boolean {
    return file.removal === "none" && this.#fits(file.sizeBytes - file.writtenBytes);
  }

  #setHeld(file: IndexFile, isHeld: boolean): void {
    file.isHeld = isHeld;
    this.waitingBytes += (isHeld ? -1 : 1) * (file.sizeBytes - file.writtenBytes);
  }

  async #writeChunks(file: IndexFile, chunks: readonly Uint8Array[]): Promise<void> {
    const bytes = totalByteLength(chunks);
    if (!this.#fits(bytes)) return this.#setHeld(file, true);
    file.handle ??= await this.#folder.create(nameOf(file.number));
    this.onProgress();
    await file.handle.write(chunks, file.writtenBytes);
    this.space?.recordWrite(bytes);
    this.onProgress();
    for (const { length } of file.waiting.splice(0, chunks.length)) {
      file.writtenBytes += length;
      this.waitingBytes -= length;
    }
  }

  /** Call it after a synced batch. */
  async removeObsolete(): Promise<void> {
    for (const file of this.#files.values()) {
      if (file.removal === "ordered") file.removal = "safe";
      if (file.removal !== "safe" || file.pins > 0) continue;
      this.#files.delete(file.number);
      this.onProgress();
      await file.handle?.close();
      await this.#folder.remove(nameOf(file.number));
      this.onProgress();
    }
  }

  async removeAll(): Promise<void> {
    const numbers = this.list();
    await this.close();
    for (const number of numbers) await this.#folder.remove(nameOf(number));
  }

  /** Keeps all files that LevelDB may refer to now, until the snapshot is closed. */
  openSnapshot(): { readonly pairs: AsyncIterable<readonly Pair[]>; close(): void } {
    const files = [...this.#files.values()]
      .filter(({ state, removal }) => state === "synced" && removal !== "safe")
      .toSorted((a, b) => a.number - b.number);
    for (const file of files) file.pins++;
    return {
      pairs: readParts(files),
      close: () => {
        for (const file of files.splice(0)) file.pins--;
      },
    };
  }

  async close(): Promise<void> {
    for (const { handle } of this.#files.values()) await handle?.close();
    this.#files.clear();
  }
}

async function* readParts(files: readonly IndexFile[]): AsyncGenerator<readonly Pair[]> {
  for (const { number, handle, sizeBytes } of files) {
    for (let offset = 0; handle && offset < sizeBytes; offset += SNAPSHOT_READ_BYTES) {
      const bytes = new Uint8Array(Math.min(SNAPSHOT_READ_BYTES, sizeBytes - offset));
      const count = await handle.read([bytes], offset);
      yield toFileParts(number, offset, bytes.subarray(0, count));
    }
  }
}

function readError(number: number, cause: unknown): BackendError {
  return new BackendError(`Cannot read index file ${nameOf(number)}: ${errorText(cause)}`, {
    cause,
  });
}

function nameOf(number: number): string {
  return `${String(number).padStart(16, "0")}.keys`;
}
