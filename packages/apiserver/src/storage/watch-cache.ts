/**
 * All objects of a resource in memory, kept up to date by one watch of the store. Serves all
 * watches of clients, and lists that may be slightly outdated. Keeps the last changes, so that
 * reconnecting clients can continue.
 *
 * C1 `version` is that of the last processed batch. `#objects` contains every change up to it.
 */
import { setMaxListeners } from "node:events";
import { ApiError, expiredError, isApiError, type KubeObject, versionTooLarge } from "@sagong/api";
import { type Clock, errorText, type Logger, sleep, type Timer } from "@sagong/base";
import { CachedObject } from "./cached-object.ts";
import { EncodingCache } from "./encoding-cache.ts";
import { FieldIndex } from "./field-index.ts";
import { ObjectPacker, type PackingOptions } from "./object-packer.ts";
import { SingleFlight } from "./single-flight.ts";
import { SortedKeys } from "./sorted-keys.ts";
import type { Storage, StorageEntry, StorageWatch } from "./storage.ts";
import { type ChangeBatch, WatchBroadcaster, type WatchedValue } from "./watch-broadcaster.ts";
import type { CacheChange } from "./watch-window.ts";
import { type ChangeWatcher, WatchStoppedError } from "./watcher-group.ts";

export interface CacheWatch {
  /** Objects at the start of the watch, if requested. The reader removes them, which frees them. */
  readonly initial: CachedObject[];
  /** The watch reports changes after this version. */
  readonly version: number;
  /** Returns the new changes. Waits if there are none. */
  next(): Promise<ChangeBatch>;
  /** Makes a waiting `next()` return immediately, possibly without changes. */
  wake(): void;
  stop(): void;
}

const RETRY_MS = 500;
const SHUTTING_DOWN = "the server is shutting down";
/** Maximum wait of a request for the first read of the store. */
const READY_LIMIT_MS = 10_000;
/** Maximum wait for changes that the store already has. After that the caller reads the store itself. */
const CATCH_UP_LIMIT_MS = 500;
/**
 * Minimum time that a change is kept for reconnecting clients, as in kube-apiserver. Clients get a
 * bookmark every minute, and can resume from it.
 */
const FRESH_MS = 75_000;
/** Interval of progress requests while a caller waits for a version. */
const REACH_POLL_MS = 20;
/** Number of objects that are read from the store, and decoded, at a time. */
const RELIST_PAGE_KEYS = 1_000;

/** Selects a part of the resource. */
export interface CacheRange {
  /** Key prefix. Default: the whole resource. */
  readonly prefix?: string | undefined;
  /** Only keys after this one. */
  readonly after?: string | undefined;
  /** The caller needs only objects with this value, so the others may be left out. */
  readonly watched?: WatchedValue | undefined;
}

export interface CacheList {
  /** Sorted by key. */
  readonly items: readonly CachedObject[];
  readonly version: number;
}

export interface WatchCacheDependencies extends PackingOptions {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Cache of encodings, which may be shared. Default: a separate one. */
  readonly forms?: EncodingCache;
  /**
   * Completes an object before it is cached. `before` is the previous cached version. Parts that
   * are unchanged since `before` need no further processing.
   */
  readonly complete?:
    | ((object: KubeObject, before: KubeObject | undefined) => KubeObject)
    | undefined;
}

/** Maximum memory for encodings, in addition to the objects. */
const FORMS_LIMIT_BYTES = 64 * 1024 * 1024;

/** A shared error, because creating a stack trace is expensive and every watch ends with one. */
const BY_ITS_READER = new WatchStoppedError("stopped");

export class WatchCache {
  readonly #prefix: string;
  readonly #dependencies: WatchCacheDependencies;
  #objects = new Map<string, CachedObject>();
  #packer: ObjectPacker | undefined;
  #keys = new SortedKeys();
  /** By the name of their field. The first list that needs an index creates it. */
  readonly #indexes = new Map<string, FieldIndex>();
  readonly #encodings: EncodingCache;
  /** Callers share one request to the store, and wait for the same batch of changes. */
  readonly #catchUp = new SingleFlight(() => this.#catchUpOnce());
  readonly #broadcaster = new WatchBroadcaster(() => this.#version);
  /** Callers that wait in `waitForVersion`. */
  readonly #waiters = new Set<() => void>();
  #version = 0;
  /** Version of the last change, or of the first read. */
  #lastChangeVersion = 0;
  #watch: StorageWatch | undefined;
  #ready: Promise<void>;
  #isReady = false;
  #resolveReady: () => void = () => {};
  /** Timer that expires old changes. Runs only while the broadcaster has changes to expire. */
  #expiry: Timer | undefined;
  readonly #closing = new AbortController();
  readonly #done: Promise<void>;

  constructor(prefix: string, dependencies: WatchCacheDependencies) {
    this.#prefix = prefix;
    this.#dependencies = dependencies;
    this.#encodings = dependencies.forms ?? new EncodingCache(FORMS_LIMIT_BYTES);
    // Each request that waits for the first read adds a listener.
    setMaxListeners(0, this.#closing.signal);
    this.#ready = new Promise((resolve) => {
      this.#resolveReady = resolve;
    });
    this.#done = this.#run();
  }

  get version(): number {
    return this.#version;
  }

  /** Number of objects. */
  get size(): number {
    return this.#objects.size;
  }

  /** Version of the last change. */
  get lastChange(): number {
    return this.#lastChangeVersion;
  }

  /** Whether the store has been read. Requests wait until then. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** The objects at `version`. Undefined if the objects have changed since then. */
  listAsOf(version: number, range?: CacheRange): CacheList | undefined {
    const isSame = this.#isReady && this.#lastChangeVersion <= version && version <= this.#version;
    return isSame ? { items: this.#range(range), version } : undefined;
  }

  /** Lists objects. Waits for the first read of the store. */
  async list(range: CacheRange = {}): Promise<CacheList> {
    await this.#waitUntilReady();
    return { items: this.#range(range), version: this.#version };
  }

  async get(key: string): Promise<CachedObject | undefined> {
    await this.#waitUntilReady();
    return this.#objects.get(key);
  }

  /** The object's size in the store. Undefined if it is unknown. Does not wait for the first read. */
  storedSizeOf(key: string): number | undefined {
    return this.#objects.get(key)?.bytes || undefined;
  }

  #range({ prefix = this.#prefix, after, watched }: CacheRange = {}): CachedObject[] {
    // A namespace needs no index, because its keys are already together.
    const keys =
      watched && prefix === this.#prefix
        ? this.#getOrCreateIndex(watched).find(watched.value, after)
        : this.#keys.range(prefix, after);
    return keys.map((key) => this.#objects.get(key)).filter((object) => object !== undefined);
  }

  #getOrCreateIndex({ field }: WatchedValue): FieldIndex {
    const known = this.#indexes.get(field.name);
    // A changed definition of a custom resource has new fields.
    if (known?.field === field) return known;
    const index = new FieldIndex(field, this.#objects);
    this.#indexes.set(field.name, index);
    return index;
  }

  /**
   * Updates the cache to the store's latest version, so that it can replace a read of the store.
   * Resolves with false if that is impossible: the store was not read yet, the cache is far behind,
   * or the store does not report its progress reliably.
   */
  catchUp(): Promise<boolean> {
    return this.#isReady ? this.#catchUp.run() : Promise.resolve(false);
  }

  async #catchUpOnce(): Promise<boolean> {
    const { storage } = this.#dependencies;
    if (!(await storage.supportsProgressRequests())) return false;
    const version = await storage.currentVersion();
    if (version <= this.#version) return true;
    try {
      await this.waitForVersion(version, CATCH_UP_LIMIT_MS);
      return true;
    } catch (error) {
      if (isApiError(error, "Timeout")) return false;
      throw error;
    }
  }

  /** Waits until the cache has reached `version`. Rejects with `ApiError` Timeout. */
  async waitForVersion(version: number, limitMs: number): Promise<void> {
    await this.#waitUntilReady();
    const { clock } = this.#dependencies;
    const untilMs = clock.monotonicMs() + limitMs;
    while (this.#version < version) {
      if (clock.monotonicMs() > untilMs) throw versionTooLarge(version, this.#version);
      if (this.#closing.signal.aborted) throw new ApiError("ServiceUnavailable", SHUTTING_DOWN);
      // The store only reports changes below our prefix. Without such changes, progress must be requested.
      this.#watch?.requestProgress();
      await this.#waitForProgress(REACH_POLL_MS);
    }
  }

  /** Resolves when the cache has progressed, or after the timeout. */
  #waitForProgress(limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const done = (): void => {
        timer.cancel();
        this.#waiters.delete(done);
        resolve();
      };
      const timer = this.#dependencies.clock.schedule(limitMs, done);
      this.#waiters.add(done);
    });
  }

  #advance(version: number): void {
    if (version <= this.#version) return;
    this.#version = version;
    for (const wake of this.#waiters) wake();
  }

  /**
   * Watches changes after `version`, which may be in the future. If `version` is undefined, the
   * watch starts now, and `initial` holds the current objects in `range`. Rejects with `ApiError`
   * Expired.
   */
  async watch(
    version: number | undefined,
    range?: CacheRange,
    watched?: WatchedValue,
  ): Promise<CacheWatch> {
    await this.#waitUntilReady();
    if (version !== undefined)
      return this.#createWatch(this.#broadcaster.watchAfter(version, watched));
    const initial = this.#range({ ...range, watched });
    return this.#createWatch(this.#broadcaster.watchFromNow(watched), initial);
  }

  /** Watches changes from now on, without initial objects. */
  async watchFromNow(watched?: WatchedValue): Promise<CacheWatch> {
    await this.#waitUntilReady();
    return this.#createWatch(this.#broadcaster.watchFromNow(watched));
  }

  #createWatch(watcher: ChangeWatcher, initial: CachedObject[] = []): CacheWatch {
    if (this.#closing.signal.aborted)
      this.#broadcaster.stop(watcher, new WatchStoppedError(SHUTTING_DOWN));
    return {
      initial,
      version: watcher.after,
      next: () => this.#broadcaster.take(watcher),
      wake: () => {
        // Requests progress, so that the next answer contains a newer version.
        this.#watch?.requestProgress();
        watcher.isWoken = true;
        watcher.wake?.();
      },
      stop: () => this.#broadcaster.stop(watcher, BY_ITS_READER),
    };
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#broadcaster.stopAll(new WatchStoppedError(SHUTTING_DOWN));
    for (const wake of this.#waiters) wake();
    await this.#done;
    this.#expiry?.cancel(); // Cancelled last, because the final changes may start the timer again.
  }

  async #waitUntilReady(): Promise<void> {
    if (this.#isReady) return;
    const { signal } = this.#closing;
    const waiting = new AbortController();
    const stop = (): void => waiting.abort(signal.reason);
    if (signal.aborted) stop();
    signal.addEventListener("abort", stop);
    const limit = sleep(this.#dependencies.clock, READY_LIMIT_MS, waiting.signal);
    try {
      await Promise.race([this.#ready, limit]);
    } finally {
      waiting.abort(new Error("ready"));
      signal.removeEventListener("abort", stop);
    }
    if (signal.aborted) throw new ApiError("ServiceUnavailable", SHUTTING_DOWN);
    if (this.#isReady) return;
    throw new ApiError("ServiceUnavailable", "the cache has not been filled from the store yet");
  }

  /** Never rejects: after every error, the store is read or watched again. */
  async #run(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    // If the store is unreachable, a read takes several seconds. Closing does not wait for it.
    const closed = new Promise((resolve) => signal.addEventListener("abort", resolve));
    let known = false;
    while (!signal.aborted) {
      try {
        if (!known) await Promise.race([this.#relist(), closed]);
        if (signal.aborted) return;
        known = true;
        this.#watch = this.#dependencies.storage.watch(this.#prefix, this.#version, signal);
        for await (const { events, version } of this.#watch) {
          for (const event of events) {
            if (event.type === "put") this.#put(event.key, event);
            else this.#delete(event.key, event.version);
          }
          this.#advance(version);
        }
      } catch (error) {
        if (signal.aborted) return;
        // A watch cannot pass an unreadable value, even after that value was deleted.
        if (isApiError(error, "Expired", "StorageReadError")) known = false;
        logger.warn("watch of the store is being retried", {
          prefix: this.#prefix,
          error: errorText(error),
        });
      }
      await sleep(clock, RETRY_MS, signal);
    }
  }

  /** Loads the whole list, at the start or after missed changes were compacted. */
  async #relist(): Promise<void> {
    const { storage } = this.#dependencies;
    // Readers see the old objects until the new ones are complete (C1).
    const objects = new Map<string, CachedObject>();
    const keys = new SortedKeys();
    this.#packer = new ObjectPacker(this.#dependencies, () => objects.size);
    let page = await storage.list(this.#prefix, { limit: RELIST_PAGE_KEYS });
    const { version } = page;
    for (;;) {
      for (const item of page.items) {
        objects.set(item.key, this.#createCached(item));
        keys.add(item.key);
      }
      if (!page.more) break;
      if (this.#closing.signal.aborted) return;
      const after = page.items.at(-1)?.key;
      page = await storage.list(this.#prefix, { after, version, limit: RELIST_PAGE_KEYS });
    }
    this.#broadcaster.restart(version, expiredError("too old resource version"));
    this.#objects = objects;
    this.#keys = keys;
    this.#indexes.clear();
    this.#lastChangeVersion = version;
    this.#advance(version);
    this.#isReady = true;
    this.#resolveReady();
  }

  #createCached({ object, version, bytes }: StorageEntry, before?: CachedObject): CachedObject {
    const whole = this.#dependencies.complete?.(object, before?.decoded) ?? object;
    return new CachedObject({ object: whole, version, bytes }, this.#encodings, this.#packer);
  }

  #put(key: string, stored: StorageEntry): void {
    const before = this.#objects.get(key);
    const now = this.#createCached(stored, before);
    if (!before) this.#keys.add(key);
    this.#objects.set(key, now);
    for (const index of this.#indexes.values()) index.update(key, before, now);
    this.#record({ version: stored.version, before, now, deleted: false });
  }

  #delete(key: string, version: number): void {
    const before = this.#objects.get(key);
    if (!before) return;
    this.#objects.delete(key);
    this.#keys.remove(key);
    for (const index of this.#indexes.values()) index.update(key, before, undefined);
    const last = { object: before.readOnce(), version, bytes: before.bytes };
    const now = new CachedObject(last, this.#encodings, this.#packer);
    this.#record({ version, before, now, deleted: true });
  }

  #record(change: CacheChange): void {
    this.#lastChangeVersion = change.version;
    this.#broadcaster.record(change);
    this.#expiry ??= this.#dependencies.clock.schedule(FRESH_MS, this.#expire);
  }

  readonly #expire = (): void => {
    const hasMore = this.#broadcaster.expire();
    this.#expiry = hasMore ? this.#dependencies.clock.schedule(FRESH_MS, this.#expire) : undefined;
  };
}
