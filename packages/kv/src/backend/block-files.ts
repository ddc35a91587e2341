/**
 * Stores blocks of versions one after another in files beside LevelDB's own files. LevelDB holds
 * only a reference to each block. Otherwise each block would be written to LevelDB's log, its
 * memory and several tables.
 *
 *     append ─▶ current file ──(64 MiB)──▶ ended ──(no references)──▶ removed
 *
 * F1 appended bytes never change: no part of a file is written twice. Therefore each process begins
 *    a new file. Unreferenced bytes that a crash left at the end of an older file are never read.
 * F2 a file's name is on disk before anything refers to the file. The name of a removed file may
 *    reappear after a power loss. Nothing refers to it, so it is removed again.
 * F3 no file is removed while a snapshot or a copy reads it (`pin`).
 */
import { BackendError } from "./backend-error.ts";
import type { BlockReference } from "./block-reference.ts";
import type { DatabaseFile, DatabaseFiles } from "./databases.ts";
import type { LiveBytes } from "./live-bytes.ts";

/** Maximum bytes that one read of adjacent blocks fetches, unless a single block is larger. */
export const READ_BYTES_MAX: number = 1024 * 1024;
/** Maximum number of buffers that the operating system accepts in one call (IOV_MAX). */
const READ_PARTS_MAX = 1_024;
export const FILE_BYTES_MAX: number = 64 * 1024 * 1024;
const NAME = /^\d{16}\.blocks$/;

interface OpenFile {
  readonly number: number;
  readonly file: DatabaseFile;
  /** End of the last block. */
  sizeBytes: number;
  pins: number;
}

export class BlockFiles {
  readonly #folder: DatabaseFiles;
  readonly #fileBytesMax: number;
  readonly #files = new Map<number, OpenFile>();
  #lastNumber = 0;
  #current: OpenFile | undefined;
  readonly #unsynced = new Set<OpenFile>();
  #hasUnsyncedNames = false;
  /** Bytes that were written but may not be on disk yet. */
  unsyncedBytes = 0;

  private constructor(folder: DatabaseFiles, fileBytesMax: number) {
    this.#folder = folder;
    this.#fileBytesMax = fileBytesMax;
  }

  static async open(
    folder: DatabaseFiles,
    fileBytesMax: number = FILE_BYTES_MAX,
  ): Promise<BlockFiles> {
    const files = new BlockFiles(folder, fileBytesMax);
    try {
      const names = (await folder.list()).filter((name) => NAME.test(name));
      // A large store has hundreds of files, so they are opened side by side.
      const opened = await Promise.allSettled(names.map((name) => folder.open(name)));
      for (const [i, result] of opened.entries()) {
        if (result.status === "fulfilled")
          files.#add(Number.parseInt(String(names[i]), 10), result.value);
      }
      for (const result of opened) if (result.status === "rejected") throw result.reason;
    } catch (error) {
      await files.close();
      throw error;
    }
    return files;
  }

  #add(number: number, file: DatabaseFile): OpenFile {
    const one = { number, file, sizeBytes: file.sizeBytes, pins: 0 };
    this.#files.set(number, one);
    this.#lastNumber = Math.max(this.#lastNumber, number);
    return one;
  }

  get count(): number {
    return this.#files.size;
  }

  get sizeBytes(): number {
    let bytes = 0;
    for (const { sizeBytes } of this.#files.values()) bytes += sizeBytes;
    return bytes;
  }

  // ── Writing: one call at a time ──────────────────────────────────────────────────────────────

  /** Returns the positions of the blocks in the same order. The blocks are on disk after the next `sync`. */
  async append(blocks: readonly Uint8Array[]): Promise<readonly BlockReference[]> {
    const references: BlockReference[] = [];
    while (references.length < blocks.length) {
      const into = await this.#openWritable();
      const from = references.length;
      let end = into.sizeBytes;
      for (const { length } of blocks.slice(from)) {
        if (end >= this.#fileBytesMax) break;
        references.push({ file: into.number, offset: end, length });
        end += length;
      }
      this.#unsynced.add(into);
      await into.file.write(blocks.slice(from, references.length), into.sizeBytes);
      this.unsyncedBytes += end - into.sizeBytes;
      into.sizeBytes = end;
    }
    return references;
  }

  async #openWritable(): Promise<OpenFile> {
    if (this.#current && this.#current.sizeBytes < this.#fileBytesMax) return this.#current;
    const number = this.#lastNumber + 1;
    this.#hasUnsyncedNames = true;
    this.#current = this.#add(number, await this.#folder.create(nameOf(number)));
    return this.#current;
  }

  /** Resolves when all appended blocks and the names of their files are on disk. */
  async sync(): Promise<void> {
    for (const { file } of this.#unsynced) await file.sync();
    this.#unsynced.clear();
    this.unsyncedBytes = 0;
    if (this.#hasUnsyncedNames) await this.#folder.syncNames();
    this.#hasUnsyncedNames = false;
  }

  // ── Reading ──────────────────────────────────────────────────────────────────────────────────

  /** Throws `BackendError` if the block is missing. */
  readSync(reference: BlockReference): Uint8Array {
    const { file } = this.#fileOf(reference);
    const bytes = new Uint8Array(reference.length);
    expectBytes(file.readSync(bytes, reference.offset), [reference]);
    return bytes;
  }

  /** Like `readSync`, on another thread. */
  async fetch(reference: BlockReference): Promise<Uint8Array> {
    const { file } = this.#fileOf(reference);
    const bytes = new Uint8Array(reference.length);
    expectBytes(await file.read([bytes], reference.offset), [reference]);
    return bytes;
  }

  /** Returns the blocks in the same order. Reads adjacent blocks at once. Rejects with the errors of `readSync`. */
  async read(references: readonly BlockReference[]): Promise<Uint8Array[]> {
    const runs: Promise<Uint8Array[]>[] = [];
    for (let from = 0, to = 0; from < references.length; from = to) {
      to = endOfAdjacentBlocks(references, from);
      runs.push(this.#readAdjacentBlocks(references.slice(from, to)));
    }
    return (await Promise.all(runs)).flat();
  }

  async #readAdjacentBlocks(run: readonly BlockReference[]): Promise<Uint8Array[]> {
    for (const reference of run) this.#fileOf(reference);
    const [first] = run as [BlockReference]; // A run has at least one block.
    const parts = run.map(({ length }) => new Uint8Array(length));
    expectBytes(await this.#fileOf(first).file.read(parts, first.offset), run);
    return parts;
  }

  #fileOf({ file, offset, length }: BlockReference): OpenFile {
    const found = this.#files.get(file);
    const expected = `expected a block of ${length} bytes at offset ${offset}`;
    if (!found)
      throw new BackendError(`block file ${nameOf(file)} is missing, ${expected}`, {
        isDamage: true,
      });
    if (offset + length > found.sizeBytes) {
      throw new BackendError(
        `block file ${nameOf(file)} ends at ${found.sizeBytes}, ${expected} of it`,
        { isDamage: true },
      );
    }
    return found;
  }

  // ── Space ────────────────────────────────────────────────────────────────────────────────────

  /** Keeps all current files until the returned function is called. */
  pin(): () => void {
    const pinned = [...this.#files.values()];
    for (const one of pinned) one.pins++;
    return () => {
      for (const one of pinned) one.pins--;
    };
  }

  /**
   * Returns the files whose live blocks are worth copying, emptiest first. A file qualifies if less
   * than `liveShare` of it is live, or if an earlier process left it almost empty. Ends the current file
   * if it qualifies. The live blocks of all returned files total at most `bytesMax`.
   */
  findSparseFiles(
    live: LiveBytes,
    bytesMax: number = Infinity,
    liveShare: number = 1 / 2,
  ): ReadonlySet<number> {
    const current = this.#current;
    if (current && live.of(current.number) < liveShare * current.sizeBytes)
      this.#current = undefined;
    const sparse = new Set<number>();
    let leftBytes = bytesMax;
    const files = [...this.#files.values()].toSorted(
      (a, b) => live.of(a.number) - live.of(b.number),
    );
    for (const one of files) {
      const bytes = live.of(one.number);
      const denseBytes = Math.max(liveShare * one.sizeBytes, this.#fileBytesMax / 2);
      if (one === this.#current || bytes === 0 || bytes >= denseBytes) continue;
      if (bytes > leftBytes) break;
      leftBytes -= bytes;
      sparse.add(one.number);
    }
    return sparse;
  }

  /** Removes unreferenced files. The deletion of their references must already be on disk. */
  async removeDead(live: LiveBytes): Promise<void> {
    for (const one of this.#files.values()) {
      if (one === this.#current || one.pins > 0 || live.of(one.number) > 0) continue;
      this.#files.delete(one.number);
      this.#unsynced.delete(one);
      await one.file.close();
      await this.#folder.remove(nameOf(one.number));
    }
  }

  async close(): Promise<void> {
    for (const { file } of this.#files.values()) await file.close();
    this.#files.clear();
  }
}

function nameOf(number: number): string {
  return `${String(number).padStart(16, "0")}.blocks`;
}

/** Returns the end of the run of adjacent blocks, limited to one read. */
function endOfAdjacentBlocks(references: readonly BlockReference[], from: number): number {
  const first = references[from] as BlockReference; // Callers pass an index in range.
  let end = first.offset + first.length;
  for (let to = from + 1; ; to++) {
    const next = references[to];
    const isNeighbour = next?.file === first.file && next.offset === end;
    if (!next || !isNeighbour || to - from === READ_PARTS_MAX) return to;
    if (end + next.length - first.offset > READ_BYTES_MAX) return to;
    end += next.length;
  }
}

/** The size was checked at startup. If a file has become shorter since then, another program has changed it. */
function expectBytes(count: number, run: readonly BlockReference[]): void {
  let expected = 0;
  for (const { length } of run) expected += length;
  if (count === expected) return;
  const [{ file, offset }] = run as [BlockReference]; // A run has at least one.
  throw new BackendError(
    `block file ${nameOf(file)} has ${count} bytes at offset ${offset}, expected ${expected}`,
    { isDamage: true },
  );
}
