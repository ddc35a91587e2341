/**
 * A blob that is being written to the store. The hash is computed along the way, and partial
 * content can be kept for a later attempt.
 */
import type { Hash } from "node:crypto";
import { constants, createReadStream } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import type { Clock } from "@sagong/base";
import { writeAll } from "@sagong/base/real";
import { type Digest, digestText, hashFor } from "../format/digest.ts";
import { ImageError } from "../image-error.ts";
import type { FileOwner } from "./file-owners.ts";

export interface ExpectedBlob {
  readonly digest: Digest;
  readonly size?: number | undefined;
}

interface IncomingOptions {
  readonly clock: Clock;
  /** Keeps other attempts from resuming the file. It is closed with the file. */
  readonly owner: FileOwner;
  /** Keeps a running collection from removing the new file in place of an old one. */
  readonly claim?: (digest: Digest) => Promise<unknown>;
  /** Selects the hash algorithm. Default: SHA-256. */
  readonly like?: Digest | undefined;
}

export class IncomingBlob {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #clock: Clock;
  readonly #owner: FileOwner;
  readonly #like: Digest | undefined;
  readonly #claim: IncomingOptions["claim"];
  #hash: Hash;
  #size = 0;

  private constructor(
    path: string,
    file: FileHandle,
    { clock, owner, like, claim }: IncomingOptions,
  ) {
    this.#path = path;
    this.#file = file;
    this.#clock = clock;
    this.#owner = owner;
    this.#like = like;
    this.#claim = claim;
    this.#hash = hashFor(like);
  }

  /** Opens a file and continues after its existing content. */
  static async open(path: string, options: IncomingOptions): Promise<IncomingBlob> {
    const { O_CREAT, O_RDWR } = constants;
    const blob = new IncomingBlob(path, await open(path, O_CREAT | O_RDWR, 0o600), options);
    try {
      for await (const chunk of createReadStream(path)) {
        blob.#hash.update(chunk as Uint8Array);
        blob.#size += (chunk as Uint8Array).length;
      }
    } catch (error) {
      await blob.#file.close();
      throw error;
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
    await this.#claim?.(found);
    // Update the file time to protect the blob, because unnamed content is removed by age.
    const now = new Date(this.#clock.wallMs());
    await this.#file.utimes(now, now);
    await this.#file.datasync();
    await this.#file.close();
    await rename(this.#path, pathOf(found));
    this.#owner.close();
    return found;
  }

  /** Closes the file and keeps its content for the next attempt. */
  async keep(): Promise<void> {
    await this.#file.close();
    this.#owner.close();
  }

  async discard(): Promise<void> {
    await this.#file.close();
    await rm(this.#path, { force: true });
    this.#owner.close();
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
