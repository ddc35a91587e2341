/**
 * Images on this machine's disk, as an OCI image layout that other tools can read too. Several
 * processes can use it at once.
 *
 * I1. A name always leads to complete content: names are stored last.
 * I2. Only `collect` deletes content. It holds the folder's lock, and keeps all content that a live
 *     `Hold` has claimed or added.
 */
import { chmod, readFile, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorText, hasCode, ifExists } from "@sagong/base";
import type { Digest } from "../format/digest.ts";
import {
  type Descriptor,
  type ImageConfig,
  type ImageIndex,
  type ImageManifest,
  parseConfig,
  parseManifest,
  referencesOf,
} from "../format/manifest.ts";
import { choosePlatform, type Platform } from "../format/platform.ts";
import { ImageError } from "../image-error.ts";
import { BlobFolder } from "./blob-folder.ts";
import { formatOwnerRecord, type OwnerRecord } from "./file-owners.ts";
import { type NamedImage, readIndex, writeIndex } from "./name-index.ts";

/** Protects content from removal while an image is being stored. */
export interface ContentHold {
  /** Returns the digests that are already in the store, and protects them. */
  claim(digests: readonly Digest[]): Promise<ReadonlySet<Digest>>;
  release(): Promise<void>;
}

export interface GarbageCollectionResult {
  readonly names: readonly string[];
  readonly freedBytes: number;
}

export interface OpenedImage {
  readonly digest: Digest;
  readonly manifest: ImageManifest;
  readonly config: ImageConfig;
}

/** Tolerance for comparing file times, whose precision differs from the clock's. */
const CLOCK_GRAIN_MS = 1000;
const DOCUMENT_DEPTH_MAX = 4;
const ABANDONED_MS = 24 * 60 * 60 * 1000;

export class ImageStore {
  readonly dir: string;
  readonly blobs: BlobFolder;
  readonly #clock: Clock;

  private constructor(dir: string, blobs: BlobFolder, clock: Clock) {
    this.dir = dir;
    this.blobs = blobs;
    this.#clock = clock;
  }

  static async open(dir: string, clock: Clock): Promise<ImageStore> {
    const blobs = await BlobFolder.open(dir, clock).catch((cause: unknown) => {
      if (!["EACCES", "EROFS", "ENOENT"].some((code) => hasCode(cause, code))) throw cause;
      throw new Error(
        `Cannot keep images in ${dir}: ${errorText(cause)}; without root, set XDG_DATA_HOME to a folder that you may write`,
        { cause },
      );
    });
    // Images may be private. Another user's store and a read-only one keep their mode.
    const { mode, uid } = await stat(dir);
    if ((mode & 0o077) !== 0 && uid === process.getuid?.()) {
      await chmod(dir, 0o700).catch((error: unknown) => {
        if (!hasCode(error, "EROFS")) throw error;
      });
    }
    try {
      await writeFile(join(dir, "oci-layout"), '{"imageLayoutVersion":"1.0.0"}', { flag: "wx" });
    } catch (error) {
      if (!hasCode(error, "EEXIST")) throw error;
    }
    return new ImageStore(dir, blobs, clock);
  }

  list(): Promise<readonly NamedImage[]> {
    return readIndex(this.dir);
  }

  async find(name: string): Promise<NamedImage | undefined> {
    return (await this.list()).find((image) => image.name === name);
  }

  /**
   * Assigns names to `target`, whose content must be complete. Names that belonged to other images
   * are moved.
   */
  async name(names: readonly string[], target: Descriptor): Promise<void> {
    await this.#changeNames((images) => [
      ...images.filter(({ name }) => !names.includes(name)),
      ...names.map((name) => ({ name, target })),
    ]);
  }

  /** Removes names. Their content stays until `collect`. */
  async removeNames(names: readonly string[]): Promise<void> {
    await this.#changeNames((images) => images.filter(({ name }) => !names.includes(name)));
  }

  /** Reads an image and marks it as used, so that `collect` removes other images first. */
  async openImage(target: Descriptor, platform: Platform, name: string): Promise<OpenedImage> {
    await this.blobs.touch(target.digest);
    return this.readImage(target, platform, name);
  }

  /** Returns the image for a platform. From an index, the matching manifest is chosen. */
  async readImage(target: Descriptor, platform: Platform, name: string): Promise<OpenedImage> {
    let { digest } = target;
    for (let depth = 0; depth < DOCUMENT_DEPTH_MAX; depth++) {
      const document = parseManifest(await this.blobs.read(digest), name);
      if (document.kind === "manifest") {
        const config = parseConfig(await this.blobs.read(document.config.digest), name);
        return { digest, manifest: document, config };
      }
      digest = choosePlatform(document.manifests, platform, name).digest;
    }
    throw new ImageError(
      "refused",
      `${name} leads from index to index, more than ${DOCUMENT_DEPTH_MAX} deep`,
    );
  }

  /** Creates a hold, which must be released. The hold of a dead process no longer counts. */
  async createHold(): Promise<ContentHold> {
    const owner = await this.blobs.owners.open();
    const path = join(this.dir, "holds", owner.id);
    try {
      await this.#withLock(() => writeFile(path, formatOwnerRecord(owner)));
    } catch (error) {
      owner.close();
      throw error;
    }
    return {
      claim: (digests) =>
        this.#withLock(async () => {
          const there = new Set<Digest>();
          for (const digest of digests) if (await this.blobs.touch(digest)) there.add(digest);
          return there;
        }),
      release: () => rm(path, { force: true }).finally(() => owner.close()),
    };
  }

  /**
   * Removes content that has no name. With `bytesMax`, also removes the least recently used images
   * until the store fits that size. Keeps images that have a name in `inUse`.
   */
  async collectGarbage(
    options: { readonly bytesMax?: number; readonly inUse?: ReadonlySet<string> } = {},
  ): Promise<GarbageCollectionResult> {
    const { bytesMax = Infinity, inUse = new Set() } = options;
    return this.#withLock(async () => {
      const blobs = new Map((await this.blobs.list()).map((blob) => [blob.digest, blob]));
      const images = await readIndex(this.dir);
      const contents = new Map<NamedImage, ReadonlySet<Digest>>();
      for (const image of images) contents.set(image, await this.contentOf(image.target));
      const usedMs = ({ target }: NamedImage): number => blobs.get(target.digest)?.usedMs ?? 0;
      const bytesOf = (digests: Iterable<Digest>): number =>
        [...digests].reduce((sum, digest) => sum + (blobs.get(digest)?.size ?? 0), 0);
      const digestsUsedBy = (kept: readonly NamedImage[]): Set<Digest> =>
        new Set(kept.flatMap((image) => [...(contents.get(image) ?? [])]));
      const oldestFirst = images
        .filter(({ name }) => !inUse.has(name))
        .toSorted((one, other) => usedMs(one) - usedMs(other));
      let kept = images;
      for (const image of oldestFirst) {
        if (bytesOf(digestsUsedBy(kept)) <= bytesMax) break;
        kept = kept.filter((other) => other !== image);
      }
      // Names are removed first: content without a name is harmless, a name without content is not.
      if (kept.length < images.length) await writeIndex(this.dir, kept);
      const needed = digestsUsedBy(kept);
      const heldSinceMs = await this.#oldestHoldStartMs();
      const free = [...blobs.values()].filter(
        ({ digest, usedMs: at }) => !needed.has(digest) && at < heldSinceMs - CLOCK_GRAIN_MS,
      );
      for (const { digest } of free) await this.blobs.remove(digest);
      await this.blobs.removeAbandoned(this.#clock.wallMs() - ABANDONED_MS);
      await this.blobs.owners.removeDeadSockets(this.#clock.wallMs());
      return {
        names: images.filter((image) => !kept.includes(image)).map(({ name }) => name),
        freedBytes: free.reduce((sum, { size }) => sum + size, 0),
      };
    });
  }

  /** Returns the size of the image on disk. Layers that images share count for each image. */
  async sizeOf(target: Descriptor): Promise<number> {
    let bytes = 0;
    for (const digest of await this.contentOf(target)) {
      bytes += (await this.blobs.find(digest))?.size ?? 0;
    }
    return bytes;
  }

  /**
   * Digests of everything that `target` refers to. For an index, only the platforms in the store
   * are included.
   */
  async contentOf(target: Descriptor, depth = 0): Promise<ReadonlySet<Digest>> {
    const found = new Set([target.digest]);
    if (depth === DOCUMENT_DEPTH_MAX || !(await this.blobs.find(target.digest))) return found;
    const document = await this.#readManifest(target.digest);
    if (!document) return found;
    for (const one of referencesOf(document)) {
      if (document.kind === "manifest") found.add(one.digest);
      else for (const digest of await this.contentOf(one, depth + 1)) found.add(digest);
    }
    return found;
  }

  /** Returns undefined if the manifest is damaged, so that the image can still be removed. */
  async #readManifest(digest: Digest): Promise<ImageManifest | ImageIndex | undefined> {
    try {
      return parseManifest(await this.blobs.read(digest), digest);
    } catch (error) {
      if (error instanceof ImageError) return undefined;
      throw error;
    }
  }

  #changeNames(change: (images: readonly NamedImage[]) => readonly NamedImage[]): Promise<void> {
    return this.#withLock(async () => writeIndex(this.dir, change(await readIndex(this.dir))));
  }

  #withLock<T>(action: () => Promise<T>): Promise<T> {
    return this.blobs.owners.withLock(this.#clock, action);
  }

  /**
   * Start time of the oldest live hold. The hold may need any content written or used since then.
   */
  async #oldestHoldStartMs(): Promise<number> {
    let sinceMs = Infinity;
    const { owners } = this.blobs;
    const folder = join(this.dir, "holds");
    for (const file of await readdir(folder)) {
      const path = join(folder, file);
      // Left by a process that was killed while it took the lock.
      const [, owner] = /^lock\.(?:takeover\.)*(\d+\.\d+)/.exec(file) ?? [];
      if (owner !== undefined && !(await owners.isAlive({ owner })))
        await rm(path, { force: true });
      if (!/^\d+\.\d+$/.test(file)) continue;
      const [text, stats] = await Promise.all([
        ifExists(readFile(path, "utf8")),
        ifExists(stat(path)),
      ]);
      if (text === undefined || !stats) continue; // The hold was released in the meantime.
      const holder = JSON.parse(text) as OwnerRecord; // This module has written the JSON.
      if (await owners.isAlive(holder)) sinceMs = Math.min(sinceMs, stats.mtimeMs);
      else await rm(path, { force: true });
    }
    return sinceMs;
  }
}
