/**
 * Objects that this server knows without asking the store. They come from the watch cache, or from
 * the server's own writes that the watch has not reported yet. They may be outdated.
 */
import type { KubeObject } from "@sagong/api";
import { HighChurnMap } from "@sagong/base";
import type { StorageEntry } from "../storage/storage.ts";
import type { WatchCache } from "../storage/watch-cache.ts";

/**
 * Maximum number of this server's own writes to cache per resource. The watch usually reports a
 * write within milliseconds. While the watch is interrupted, the oldest writes are dropped.
 */
const MAX_WRITTEN = 1_000;

export class ObjectCache {
  readonly #cache: Pick<WatchCache, "get" | "isReady" | "version">;
  /** Converts an object to the form of the cache. `before` is an earlier version from the cache. */
  readonly #read: (object: KubeObject, before: KubeObject | undefined) => KubeObject;
  readonly #written = new HighChurnMap<string, StorageEntry>();

  constructor(
    cache: Pick<WatchCache, "get" | "isReady" | "version">,
    read: (object: KubeObject, before: KubeObject | undefined) => KubeObject,
  ) {
    this.#cache = cache;
    this.#read = read;
  }

  /** Undefined if the object is not known here. It may still be in the store. */
  async get(path: string): Promise<StorageEntry | undefined> {
    if (!this.#cache.isReady) return undefined;
    const written = this.#written.get(path);
    const cached = await this.#cache.get(path);
    if (!written || written.version <= this.#cache.version) return cached;
    return { object: this.#read(written.object, cached?.decoded), version: written.version };
  }

  cacheWrite(path: string, stored: StorageEntry): void {
    this.#written.delete(path);
    this.#written.set(path, stored);
    for (const [oldest, { version }] of this.#written) {
      if (version > this.#cache.version && this.#written.size <= MAX_WRITTEN) return;
      this.#written.delete(oldest);
    }
  }
}
