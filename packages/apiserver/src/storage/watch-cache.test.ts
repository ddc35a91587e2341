import { expiredError, type KubeObject } from "@sagong/api";
import { silentLogger, VirtualClock } from "@sagong/base";
import * as fc from "fast-check";
import { afterEach, describe, expect, it, vi } from "vitest";
import { MemoryStorage } from "./memory-storage.ts";
import type { ListRequest, Storage, StorageEntry, StorageWatch, StoredList } from "./storage.ts";
import { WatchStoppedError } from "./watcher-group.ts";
import { EncodingCache } from "./encoding-cache.ts";
import { type CacheRange, type CacheWatch, WatchCache } from "./watch-cache.ts";

const PREFIX = "/things/";

/** Storage in memory with reads and watches that can be made to fail. */
class FaultyStorage implements Storage {
  readonly inner = new MemoryStorage();
  listError: Error | undefined;
  watchError: Error | undefined;
  watches = 0;
  #breakWatches = new AbortController();

  get(key: string): Promise<StorageEntry | undefined> {
    return this.inner.get(key);
  }

  async list(prefix: string, request?: ListRequest): Promise<StoredList> {
    if (this.listError) throw this.listError;
    return this.inner.list(prefix, request);
  }

  create(key: string, object: KubeObject): Promise<number | undefined> {
    return this.inner.create(key, object);
  }

  update(key: string, object: KubeObject, expected: number): Promise<number | undefined> {
    return this.inner.update(key, object, expected);
  }

  delete(key: string, expected: number): Promise<number | undefined> {
    return this.inner.delete(key, expected);
  }

  commit(...asked: Parameters<Storage["commit"]>): Promise<number | undefined> {
    return this.inner.commit(...asked);
  }

  currentVersion(): Promise<number> {
    return this.inner.currentVersion();
  }

  supportsProgressRequests(): Promise<boolean> {
    return this.inner.supportsProgressRequests();
  }

  watch(prefix: string, version: number, signal: AbortSignal): StorageWatch {
    this.watches++;
    const broken = this.#breakWatches.signal;
    const watch = this.inner.watch(prefix, version, AbortSignal.any([signal, broken]));
    const error = this.watchError;
    async function* events() {
      if (error) throw error;
      yield* watch;
      if (broken.aborted) throw new Error("the connection broke");
    }
    return { [Symbol.asyncIterator]: events, requestProgress: () => watch.requestProgress() };
  }

  /** Ends the current watches. */
  breakWatches(): void {
    this.#breakWatches.abort();
    this.#breakWatches = new AbortController();
  }
}

const opened: WatchCache[] = [];
afterEach(async () => {
  await Promise.all(opened.splice(0).map((cache) => cache.close()));
});

function openCache(storage: Storage = new MemoryStorage()) {
  const clock = new VirtualClock();
  const cache = new WatchCache(PREFIX, { storage, clock, logger: silentLogger });
  opened.push(cache);
  return { cache, clock };
}

const key = (name: string): string => `${PREFIX}default/${name}`;

function object(name: string, value = 0): KubeObject {
  return { metadata: { name, namespace: "default", labels: { value: String(value) } } };
}

async function put(storage: Storage, name: string, value = 0): Promise<number> {
  const stored = await storage.get(key(name));
  const version = stored
    ? await storage.update(key(name), object(name, value), stored.version)
    : await storage.create(key(name), object(name, value));
  if (version === undefined) throw new Error(`${name} was written by another`);
  return version;
}

async function remove(storage: Storage, name: string): Promise<number> {
  const stored = await storage.get(key(name));
  const version = stored && (await storage.delete(key(name), stored.version));
  if (version === undefined) throw new Error(`${name} is not there`);
  return version;
}

/** Waits until the cache has reached `version`, without advancing the clock. */
async function waitForCacheVersion(cache: WatchCache, version: number): Promise<void> {
  await cache.list();
  while (cache.version < version) await nextEventLoopTurn();
}

function nextEventLoopTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** The error with which a call rejects. */
async function errorOf(call: Promise<unknown>): Promise<unknown> {
  try {
    await call;
  } catch (error) {
    return error;
  }
  throw new Error("the call was not refused");
}

/** Runs everything that is due within `ms`. */
async function advanceTime(clock: VirtualClock, ms: number): Promise<void> {
  for (let step = 0; step < 20; step++) {
    await nextEventLoopTurn();
    clock.advance(ms / 20);
  }
  await nextEventLoopTurn();
}

/** The next `count` changes as `name@version`, with a minus before deletions. */
async function takeChanges(watch: CacheWatch, count: number): Promise<string[]> {
  const texts: string[] = [];
  while (texts.length < count) {
    for (const { now, version, deleted } of (await watch.next()).changes) {
      const changed = now.object;
      expect(changed.metadata.resourceVersion).toBe(String(version));
      texts.push(`${deleted ? "-" : ""}${changed.metadata.name}@${version}`);
    }
  }
  return texts;
}

async function listNames(cache: WatchCache, range?: CacheRange) {
  return (await cache.list(range)).items.map((one) => one.object.metadata.name);
}

describe("WatchCache", () => {
  it("list() returns the store's objects with their versions, in key order", async () => {
    const storage = new MemoryStorage();
    const versions = [await put(storage, "b"), await put(storage, "a")];
    const { cache } = openCache(storage);
    const { items, version } = await cache.list();
    expect(
      items.map(({ object: { metadata } }) => [metadata.name, metadata.resourceVersion]),
    ).toEqual([
      ["a", String(versions[1])],
      ["b", String(versions[0])],
    ]);
    expect(version).toBe(versions[1]);
    await waitForCacheVersion(cache, await remove(storage, "a"));
    expect((await cache.list()).items).toHaveLength(1);
  });

  it("watch() delivers the current state, then every change", async () => {
    const storage = new MemoryStorage();
    await put(storage, "a");
    const { cache } = openCache(storage);
    const watch = await cache.watch(undefined);
    expect(watch.initial.map(({ object: { metadata } }) => metadata.name)).toEqual(["a"]);
    const [second, third] = [await put(storage, "a", 2), await put(storage, "b")];
    const fourth = await remove(storage, "a");
    expect(await takeChanges(watch, 3)).toEqual([`a@${second}`, `b@${third}`, `-a@${fourth}`]);
  });

  it("an update event includes the previous object, and a delete event includes the deleted object", async () => {
    const storage = new MemoryStorage();
    const { cache } = openCache(storage);
    const watch = await cache.watch(undefined);
    await put(storage, "a", 1);
    await put(storage, "a", 2);
    await remove(storage, "a");
    const changes = [];
    while (changes.length < 3) changes.push(...(await watch.next()).changes);
    const valueOf = (one: StorageEntry | undefined) => one?.object.metadata.labels?.["value"];
    expect(
      changes.map(({ before, now, deleted }) => [valueOf(before), valueOf(now), deleted]),
    ).toEqual([
      [undefined, "1", false],
      ["1", "2", false],
      ["2", "2", true],
    ]);
  });

  it("watch() from a version delivers all later changes, including changes made before the call", async () => {
    const storage = new MemoryStorage();
    const { cache } = openCache(storage);
    await cache.list();
    const first = await put(storage, "a");
    const second = await put(storage, "b");
    await waitForCacheVersion(cache, second);
    const watch = await cache.watch(first);
    expect(watch.initial).toEqual([]);
    const third = await put(storage, "c");
    expect(await takeChanges(watch, 2)).toEqual([`b@${second}`, `c@${third}`]);
  });

  it("any number of watchers and readers share one watch of the store", async () => {
    const storage = new FaultyStorage();
    const { cache } = openCache(storage);
    const watches = await Promise.all(Array.from({ length: 50 }, () => cache.watch(undefined)));
    const version = await put(storage, "a");
    for (const watch of watches) expect(await takeChanges(watch, 1)).toEqual([`a@${version}`]);
    expect(await Promise.all(watches.map(() => cache.catchUp()))).toEqual(watches.map(() => true));
    expect(storage.watches).toBe(1);
  });

  it("watchFromNow() delivers no existing objects or past changes", async () => {
    const storage = new MemoryStorage();
    await put(storage, "a");
    const { cache } = openCache(storage);
    const watch = await cache.watchFromNow();
    expect(watch.initial).toEqual([]);
    const version = await put(storage, "b");
    expect(await takeChanges(watch, 1)).toEqual([`b@${version}`]);
  });

  it("a watcher from any version sees exactly the later changes, in order", async () => {
    const step = fc.tuple(fc.constantFrom("a", "b", "c"), fc.boolean(), fc.boolean());
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
        const storage = new MemoryStorage();
        const { cache } = openCache(storage);
        await cache.list();
        const all: { readonly text: string; readonly version: number }[] = [];
        const watches: { readonly watch: CacheWatch; readonly from: number }[] = [];
        for (const [name, isPut, watches_] of steps) {
          const exists = (await storage.get(key(name))) !== undefined;
          if (!isPut && !exists) continue;
          const version = isPut ? await put(storage, name) : await remove(storage, name);
          all.push({ text: `${isPut ? "" : "-"}${name}@${version}`, version });
          if (!watches_) continue;
          await waitForCacheVersion(cache, version);
          const from = all[Math.floor(all.length / 2)]?.version ?? version;
          watches.push({ watch: await cache.watch(from), from });
        }
        await waitForCacheVersion(cache, all.at(-1)?.version ?? 0);
        for (const { watch, from } of watches) {
          const expected = all.filter(({ version }) => version > from).map(({ text }) => text);
          expect(await takeChanges(watch, expected.length)).toEqual(expected);
          watch.stop();
        }
      }),
      { numRuns: 50 },
    );
  });

  it("a list by a field's value has exactly its objects, and reads no others after the first list", async () => {
    const value = fc.integer({ min: 0, max: 2 });
    const step = fc.tuple(fc.constantFrom("a", "b", "c", "d"), fc.option(value), fc.option(value));
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), async (steps) => {
        const storage = new MemoryStorage();
        const { cache } = openCache(storage);
        const read = vi.fn<(one: KubeObject) => string>(
          (one) => one.metadata.labels?.["value"] ?? "",
        );
        const field = { name: "value", read };
        const values = new Map<string, number>();
        let isIndexed = false;
        for (const [name, written, listed] of steps) {
          if (written !== null) {
            values.set(name, written);
            await waitForCacheVersion(cache, await put(storage, name, written));
          } else if (values.delete(name)) {
            await waitForCacheVersion(cache, await remove(storage, name));
          }
          if (listed === null) continue;
          read.mockClear();
          const watched = { field, value: String(listed) };
          const expected = [...values.keys()]
            .filter((one) => values.get(one) === listed)
            .toSorted();
          expect(await listNames(cache, { watched })).toEqual(expected);
          expect(await listNames(cache, { watched, after: key("b") })).toEqual(
            expected.filter((one) => one > "b"),
          );
          expect(read).toHaveBeenCalledTimes(isIndexed ? 0 : values.size);
          isIndexed = true;
        }
      }),
      { numRuns: 50 },
    );
  });

  it("keeps changes for more than a minute, and then drops them", async () => {
    const storage = new MemoryStorage();
    await put(storage, "a");
    const { cache, clock } = openCache(storage);
    await cache.list();
    const known = cache.version;
    for (let i = 0; i < 500; i++) await put(storage, "a", i);
    await waitForCacheVersion(cache, known + 500);
    clock.advance(76_000);
    expect((await cache.watch(known)).initial).toEqual([]);
    clock.advance(75_000);
    await expect(cache.watch(known)).rejects.toMatchObject({ reason: "Expired" });
    expect((await (await cache.watch(known + 400)).next()).changes).toHaveLength(100);
  });

  it("drops the encodings of old versions, and keeps the current version's encoding", async () => {
    const storage = new MemoryStorage();
    const forms = new EncodingCache(1_000_000);
    const clock = new VirtualClock();
    const cache = new WatchCache(PREFIX, { storage, clock, logger: silentLogger, forms });
    opened.push(cache);
    for (let i = 0; i < 300; i++) {
      await waitForCacheVersion(cache, await put(storage, "a", i));
      const current = await cache.get(key("a"));
      for (let time = 0; time < 2; time++) current?.encodeCached("json", () => new Uint8Array(800));
    }
    expect(forms.bytes).toBe(300_000);
    clock.advance(151_000);
    expect(forms.bytes).toBe(101_000); // 100 changes remain, each with the version before it.
  });

  it("a version older than the cache or its window is Expired", async () => {
    const storage = new MemoryStorage();
    const first = await put(storage, "a");
    await put(storage, "b");
    const { cache } = openCache(storage);
    await expect(cache.watch(first)).rejects.toThrow(
      expiredError(`too old resource version: ${first} (${first + 1})`),
    );
    const known = cache.version;
    for (let i = 0; i < 8_192; i++) await put(storage, "a", i);
    await waitForCacheVersion(cache, known + 8_192);
    expect((await cache.watch(known)).initial).toEqual([]); // The window is cut when it reaches twice its size.
    await waitForCacheVersion(cache, await put(storage, "a"));
    await expect(cache.watch(known)).rejects.toMatchObject({ reason: "Expired" });
    const kept = await cache.watch(known + 8_192 - 4_000);
    expect((await kept.next()).changes).toHaveLength(4_001);
  });

  it("a watcher that does not read gets its buffered events, and is then closed", async () => {
    const storage = new MemoryStorage();
    const { cache } = openCache(storage);
    const slow = await cache.watch(undefined);
    let version = 0;
    for (let i = 0; i < 10_002; i++) version = await put(storage, "a", i);
    await waitForCacheVersion(cache, version);
    expect((await slow.next()).changes).toHaveLength(10_001);
    await expect(slow.next()).rejects.toThrow(new WatchStoppedError("the watcher is too slow"));
  });

  it("wake() makes next() return with the cache's current version", async () => {
    const storage = new MemoryStorage();
    const { cache } = openCache(storage);
    const watch = await cache.watch(undefined);
    const next = watch.next();
    const elsewhere = (await storage.create("/elsewhere/x", object("x"))) ?? 0;
    await cache.waitForVersion(elsewhere, 1_000);
    watch.wake();
    expect(await next).toEqual({ changes: [], version: elsewhere });
  });

  it("waitForVersion() waits for a write, even one under another prefix", async () => {
    const storage = new MemoryStorage();
    const { cache } = openCache(storage);
    const version = (await storage.create("/elsewhere/x", object("x"))) ?? 0;
    await cache.waitForVersion(version, 1_000);
    expect(cache.version).toBe(version);
  });

  it("waitForVersion() fails with a Timeout and its cause if the version never arrives", async () => {
    const { cache, clock } = openCache();
    const error = errorOf(cache.waitForVersion(1_000, 3_000));
    await advanceTime(clock, 4_000);
    expect(await error).toMatchObject({
      reason: "Timeout",
      message: "Timeout: Too large resource version: 1000, current: 1",
      details: { causes: [{ reason: "ResourceVersionTooLarge" }], retryAfterSeconds: 1 },
    });
  });

  it("resumes a broken watch without lost or repeated events", async () => {
    const storage = new FaultyStorage();
    const { cache, clock } = openCache(storage);
    const watch = await cache.watch(undefined);
    const first = await put(storage, "a");
    expect(await takeChanges(watch, 1)).toEqual([`a@${first}`]);
    storage.breakWatches();
    const second = await put(storage, "b");
    await advanceTime(clock, 1_000);
    expect(await takeChanges(watch, 1)).toEqual([`b@${second}`]);
    expect(storage.watches).toBe(2);
  });

  it("relists and restarts its watchers if the store has compacted the missed changes", async () => {
    const storage = new FaultyStorage();
    const { cache, clock } = openCache(storage);
    await waitForCacheVersion(cache, await put(storage, "gone"));
    const watched = { field: { name: "constant", read: () => "x" }, value: "x" };
    const watch = await cache.watch(undefined, undefined, watched);
    storage.watchError = expiredError("too old");
    storage.breakWatches();
    await remove(storage, "gone");
    const version = await put(storage, "new");
    const end = errorOf(watch.next());
    await advanceTime(clock, 700);
    storage.watchError = undefined;
    await advanceTime(clock, 1_500);
    expect(await end).toMatchObject({ reason: "Expired" });
    expect(await listNames(cache)).toEqual(["new"]);
    expect(await listNames(cache, { watched })).toEqual(["new"]);
    expect(cache.version).toBe(version);
    // Missed changes cannot be reported, so the client must list again.
    await expect(cache.watch(version - 1)).rejects.toMatchObject({ reason: "Expired" });
    const fresh = await cache.watch(version);
    const next = await put(storage, "next");
    expect(await takeChanges(fresh, 1)).toEqual([`next@${next}`]);
  });

  it("requests wait for the first read of the store, up to a timeout", async () => {
    const storage = new FaultyStorage();
    storage.listError = new Error("no leader");
    const { cache, clock } = openCache(storage);
    const impatient = errorOf(cache.list());
    await advanceTime(clock, 11_000);
    expect(await impatient).toMatchObject({ reason: "ServiceUnavailable" });
    const patient = cache.list();
    storage.listError = undefined;
    await advanceTime(clock, 1_000);
    expect((await patient).items).toEqual([]);
  });

  it("close() ends all current and future watches and waitForVersion() calls", async () => {
    const { cache } = openCache();
    const watch = await cache.watch(undefined);
    const ends = [errorOf(watch.next()), errorOf(cache.waitForVersion(1_000, 60_000))];
    await nextEventLoopTurn();
    await cache.close();
    expect(await Promise.all(ends)).toEqual([
      new WatchStoppedError("the server is shutting down"),
      expect.objectContaining({ reason: "ServiceUnavailable" }),
    ]);
    const late = await cache.watch(undefined);
    await expect(late.next()).rejects.toThrow("the server is shutting down");
  });
});
