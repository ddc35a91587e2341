/**
 * A blob that is being written to the store. The hash is computed along the way, and partial
 * content can be kept for a later attempt.
 */
import type { Hash } from "node:crypto";
import { constants, createReadStream } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import type { Clock } from "@sagong/base";
import { writeAll } from "@sagong/base/real";
import { type Digest, digestText, hashFor } from "../format/digest.js";
import { ImageError } from "../image-error.js";

export interface ExpectedBlob {
  readonly digest: Digest;
  readonly size?: number | undefined;
}

/** Paths that this process is writing to. A new attempt must not resume these files. */
const beingWritten = new Set<string>();

export function isBeingWritten(path: string): boolean {
  return beingWritten.has(path);
}

export class IncomingBlob {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #clock: Clock;
  readonly #like: Digest | undefined;
  #hash: Hash;
  #size = 0;

  private constructor(path: string, file: FileHandle, clock: Clock, like: Digest | undefined) {
    this.#path = path;
    this.#file = file;
    this.#clock = clock;
    this.#like = like;
    this.#hash = hashFor(like);
  }

  /**
   * Opens a file and continues after its existing content. `like` selects the hash algorithm.
   * Default: SHA-256.
   */
  static async open(path: string, clock: Clock, like?: Digest): Promise<IncomingBlob> {
    beingWritten.add(path);
    const { O_CREAT, O_RDWR } = constants;
    const blob = new IncomingBlob(path, await open(path, O_CREAT | O_RDWR, 0o600), clock, like);
    for await (const chunk of createReadStream(path)) {
      blob.#hash.update(chunk as Uint8Array);
      blob.#size += (chunk as Uint8Array).length;
    }
    return blob;
  }

  get size(): number {
    return this.#size;
  }

  async append(chunk: Uint8Array): Promise<void> {
    this.#hash.update(chunk);
    await writeAll(this.#file.fd, [chunk], this.#size);
    this.#size += chunk.length;
  }

  async restart(): Promise<void> {
    await this.#file.truncate(0);
    this.#hash = hashFor(this.#like);
    this.#size = 0;
  }

  /**
   * Flushes the file to disk and moves it to the path that `pathOf` returns. Throws if digest or
   * size differ from `expected`. The file then still exists and must be restarted or discarded.
   */
  async commit(pathOf: (digest: Digest) => string, expected?: ExpectedBlob): Promise<Digest> {
    const { digest: wanted, size = this.#size } = expected ?? {};
    const found = await this.#digest(wanted);
    if (this.#size !== size || (wanted !== undefined && found !== wanted)) {
      throw new ImageError(
        "damaged",
        `Expected ${size} bytes with digest ${wanted}, found ${this.#size} with ${found}`,
      );
    }
    // Update the file time to protect the blob, because unnamed content is removed by age.
    const now = new Date(this.#clock.wallMs());
    await this.#file.utimes(now, now);
    await this.#file.datasync();
    await this.#file.close();
    await rename(this.#path, pathOf(found));
    beingWritten.delete(this.#path);
    return found;
  }

  /** Closes the file and keeps its content for the next attempt. */
  async keep(): Promise<void> {
    await this.#file.close();
    beingWritten.delete(this.#path);
  }

  async discard(): Promise<void> {
    await this.#file.close();
    await rm(this.#path, { force: true });
    beingWritten.delete(this.#path);
  }

  async #digest(like: Digest | undefined): Promise<Digest> {
    if ((like ?? "sha256").split(":")[0] === (this.#like ?? "sha256").split(":")[0]) {
      return digestText(this.#hash.copy(), like);
    }
    const hash = hashFor(like);
    for await (const chunk of createReadStream(this.#path)) hash.update(chunk as Uint8Array);
    return digestText(hash, like);
  }
}
