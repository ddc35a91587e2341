/**
 * Files named by their digest, as in an OCI image layout (`blobs/sha256/…`). These files are always
 * complete. Unfinished files are in `incoming/`, and their names contain the id of their owner.
 */
import { randomUUID } from "node:crypto";
import { createReadStream, existsSync, readFileSync, statSync, type ReadStream } from "node:fs";
import { mkdir, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, ifExists } from "@sagong/base";
import { makeFolders } from "@sagong/base/real";
import { type Digest, digestOf } from "../format/digest.ts";
import { type Descriptor, MANIFEST_BYTES_MAX } from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";
import { FileOwners } from "./file-owners.ts";
import { type ExpectedBlob, IncomingBlob } from "./incoming-blob.ts";

export interface StoredBlob {
  readonly digest: Digest;
  readonly size: number;
  /** Time when the blob was stored or last used. */
  readonly usedMs: number;
}

/** Reads are large, because a layer is read from start to end. */
const READ_BYTES = 1024 * 1024;
/** Name of an unfinished file: its blob and its owner. */
const INCOMING = /^(.+)\.(\d+\.\d+)$/;

export class BlobFolder {
  readonly owners: FileOwners;
  readonly #dir: string;
  readonly #clock: Clock;

  private constructor(dir: string, clock: Clock) {
    this.owners = new FileOwners(join(dir, "holds"));
    this.#dir = dir;
    this.#clock = clock;
  }

  static async open(dir: string, clock: Clock): Promise<BlobFolder> {
    for (const folder of ["blobs/sha256", "blobs/sha512", "incoming", "holds"]) {
      await makeFolders(join(dir, folder));
    }
    return new BlobFolder(dir, clock);
  }

  /** The path of a blob. `digest` must have been validated. */
  readonly path = (digest: Digest): string => join(this.#dir, "blobs", digest.replace(":", "/"));

  async find(digest: Digest): Promise<StoredBlob | undefined> {
    const stats = await ifExists(stat(this.path(digest)));
    return stats && { digest, size: stats.size, usedMs: stats.mtimeMs };
  }

  /** Marks a blob as used now. Returns false if it does not exist. */
  async touch(digest: Digest): Promise<boolean> {
    const now = new Date(this.#clock.wallMs());
    return (await ifExists(utimes(this.path(digest), now, now).then(() => true))) ?? false;
  }

  /**
   * Like `touch()`, for a writer that relies on the blob. It waits for a running collection, which
   * may already have chosen the blob by its old time.
   */
  readonly claim = async (digest: Digest): Promise<boolean> =>
    existsSync(this.path(digest)) && this.owners.withLock(this.#clock, () => this.touch(digest));

  /**
   * Reads a manifest or configuration. The digest is checked at each read. The calls are
   * synchronous: the file is small, and a busy process would wait for five turns of its event loop.
   */
  async read(digest: Digest): Promise<Uint8Array> {
    const found = statSync(this.path(digest), { throwIfNoEntry: false });
    if (!found) throw new ImageError("not-found", `${digest} is not in the store`);
    if (found.size > MANIFEST_BYTES_MAX) {
      throw new ImageError(
        "refused",
        `${digest} has ${found.size} bytes, expected a document of at most ${MANIFEST_BYTES_MAX}`,
      );
    }
    const bytes = readFileSync(this.path(digest));
    if (digestOf(bytes, digest) === digest) return bytes;
    throw new ImageError(
      "damaged",
      `${this.path(digest)} is damaged: its content does not match its digest`,
    );
  }

  stream(
    digest: Digest,
    range: { readonly start?: number; readonly end?: number } = {},
  ): ReadStream {
    return createReadStream(this.path(digest), { highWaterMark: READ_BYTES, ...range });
  }

  async put(bytes: Uint8Array): Promise<Digest> {
    return (await this.putStream([bytes])).digest;
  }

  async putJson(mediaType: string, document: object): Promise<Descriptor> {
    return { mediaType, ...(await this.putStream([Buffer.from(JSON.stringify(document))])) };
  }

  /** Stores nothing if the content differs from `expected`, or if reading it fails. */
  async putStream(
    chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    expected?: ExpectedBlob,
  ): Promise<Pick<Descriptor, "digest" | "size">> {
    const incoming = await this.openIncoming();
    try {
      for await (const chunk of chunks) await incoming.append(chunk);
      return { digest: await incoming.commit(this.path, expected), size: incoming.size };
    } catch (error) {
      await incoming.discard();
      throw error;
    }
  }

  /**
   * Opens a file for a new blob. Resumes an unfinished file for `digest` if this process or a dead
   * process left one.
   */
  async openIncoming(digest?: Digest): Promise<IncomingBlob> {
    const name = digest?.replace(":", "-") ?? `unnamed-${randomUUID()}`;
    const owner = await this.owners.open();
    const own = join(this.#dir, "incoming", `${name}.${owner.id}`);
    try {
      await this.#resumeAbandoned(name, own);
      return await IncomingBlob.open(own, {
        clock: this.#clock,
        owner,
        like: digest,
        claim: this.claim,
      });
    } catch (error) {
      owner.close();
      throw error;
    }
  }

  /** Size of the unfinished file that `openIncoming()` would resume. 0 if there is none. */
  async resumableBytes(digest: Digest): Promise<number> {
    const [path] = await this.#listAbandoned(digest.replace(":", "-"));
    return path === undefined ? 0 : ((await ifExists(stat(path)))?.size ?? 0);
  }

  async list(): Promise<readonly StoredBlob[]> {
    const found: StoredBlob[] = [];
    for (const algorithm of await readdir(join(this.#dir, "blobs"))) {
      for (const hex of await readdir(join(this.#dir, "blobs", algorithm))) {
        const blob = await this.find(`${algorithm}:${hex}`);
        if (blob) found.push(blob);
      }
    }
    return found;
  }

  async remove(digest: Digest): Promise<void> {
    await rm(this.path(digest), { force: true });
  }

  /** Removes unfinished downloads that are older than `beforeMs` and belong to dead processes. */
  async removeAbandoned(beforeMs: number): Promise<void> {
    for (const path of await this.#listAbandoned()) {
      // The file is missing if another process has resumed the download.
      const { mtimeMs = 0 } = await stat(path).catch(() => ({ mtimeMs: undefined }));
      if (mtimeMs < beforeMs) await rm(path, { force: true });
    }
  }

  async #resumeAbandoned(name: string, own: string): Promise<void> {
    for (const path of await this.#listAbandoned(name)) {
      // The file is missing if another process was quicker.
      if (await ifExists(rename(path, own).then(() => true))) return;
    }
  }

  /** Paths of the unfinished files that nobody writes. Default: those of all blobs. */
  async #listAbandoned(name?: string): Promise<readonly string[]> {
    const folder = join(this.#dir, "incoming");
    await mkdir(folder, { recursive: true });
    const paths: string[] = [];
    for (const file of await readdir(folder)) {
      const [, of, owner] = INCOMING.exec(file) ?? [];
      if (owner === undefined || (name ?? of) !== of) continue;
      if (!(await this.owners.isAlive({ owner }))) paths.push(join(folder, file));
    }
    return paths;
  }
}
