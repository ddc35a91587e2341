/**
 * Files that only occupy space, so that a member can free some when another program has filled the
 * disk. A running member releases "work". It keeps "start" in case the disk is filled once more.
 */
import { seededRandom } from "@sagong/base";
import type { DatabaseFiles } from "./databases.ts";

type BallastKind = "work" | "start";

/** Larger than the pieces in which file systems compress. */
const CHUNK_BYTES = 256 * 1024;

export class Ballast {
  readonly #folder: DatabaseFiles;
  /** A file is missing here until this process has used it. */
  readonly #states = new Map<BallastKind, "filled" | "released">();
  #filling: Promise<void> | undefined;
  #isClosed = false;

  constructor(folder: DatabaseFiles) {
    this.#folder = folder;
  }

  /** Does nothing while another call runs. */
  async fill(kind: BallastKind, bytes: number): Promise<void> {
    if (this.#filling || this.#isClosed || this.#states.get(kind) === "filled") return;
    this.#states.delete(kind);
    this.#filling = this.#write(`ballast-${kind}`, Math.floor(bytes));
    try {
      await this.#filling;
      this.#states.set(kind, "filled");
    } finally {
      this.#filling = undefined;
    }
  }

  /** Returns false if the file was released before. */
  async release(kind: BallastKind): Promise<boolean> {
    if (this.#states.get(kind) === "released") return false;
    await Promise.allSettled([this.#filling]); // `fill` reports its error.
    this.#states.set(kind, "released");
    await this.#folder.remove(`ballast-${kind}`);
    // A file system with a journal reuses the space only after the removal is on disk.
    await this.#folder.syncNames();
    return true;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([this.#filling]); // `fill` reports its error.
  }

  async #write(name: string, bytes: number): Promise<void> {
    const folder = this.#folder;
    const exists = (await folder.list()).includes(name);
    const file = await (exists ? folder.open(name) : folder.create(name));
    try {
      if (file.sizeBytes >= bytes) return;
      const random = seededRandom(1);
      const noise = new Uint32Array(CHUNK_BYTES / 4).map(() => random.nextUint32());
      for (let at = file.sizeBytes; at < bytes && !this.#isClosed; at += CHUNK_BYTES) {
        await file.write([new Uint8Array(noise.buffer).subarray(0, bytes - at)], at);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await folder.syncNames();
  }
}
