/** An in-memory `Storage` for cluster simulations and tests. Behaves like the real one. */
import { ApiError, expiredError, type KubeObject } from "@sagong/api";
import { copyTree } from "@sagong/api/codec";
import { SortedKeys } from "./sorted-keys.ts";
import type {
  ListRequest,
  Storage,
  StorageBatch,
  StorageCondition,
  StorageEntry,
  StorageEvent,
  StorageWatch,
  StoredList,
} from "./storage.ts";

/**
 * A watcher of a prefix. If it has requested progress, it is also notified of changes outside the
 * prefix.
 */
interface Watcher {
  readonly prefix: string;
  isDue: boolean;
  wake: () => void;
}

export class MemoryStorage implements Storage {
  readonly #objects = new Map<string, StorageEntry>();
  readonly #keys = new SortedKeys();
  readonly #log: StorageEvent[] = [];
  readonly #watchers = new Set<Watcher>();
  #version = 1;
  #compacted = 0;

  async get(key: string): Promise<StorageEntry | undefined> {
    return this.#objects.get(key);
  }

  async list(
    prefix: string,
    { after = "", limit, version = 0 }: ListRequest = {},
  ): Promise<StoredList> {
    const objects = version === 0 ? this.#objects : this.#objectsAt(version);
    const keys =
      version === 0 ? this.#keys.range(prefix, after) : keysIn([...objects.keys()], prefix, after);
    const chosen = limit === undefined ? keys : keys.slice(0, limit);
    const items = chosen.flatMap((key) => {
      const stored = objects.get(key);
      return stored ? { key, ...stored } : [];
    });
    return {
      items,
      version: version || this.#version,
      more: chosen.length < keys.length,
      remaining: keys.length - chosen.length,
    };
  }

  async create(key: string, object: KubeObject): Promise<number | undefined> {
    if (this.#objects.has(key)) return undefined;
    return this.#put(key, object);
  }

  async update(key: string, object: KubeObject, expected: number): Promise<number | undefined> {
    if (this.#objects.get(key)?.version !== expected) return undefined;
    return this.#put(key, object);
  }

  async delete(key: string, expected: number): Promise<number | undefined> {
    if (this.#objects.get(key)?.version !== expected) return undefined;
    return this.#remove(key, ++this.#version);
  }

  /** Drops the write's note, because this storage has no history. */
  async commit(
    ...[changes, others = [], removed = []]: Parameters<Storage["commit"]>
  ): Promise<number | undefined> {
    const isExpected = ({ key, expected }: StorageCondition): boolean =>
      (this.#objects.get(key)?.version ?? 0) === expected;
    if (![...changes, ...others, ...removed].every(isExpected)) return undefined;
    const version = ++this.#version;
    for (const { key, object } of changes) this.#put(key, object, version);
    for (const { key } of removed) this.#remove(key, version);
    return version;
  }

  async currentVersion(): Promise<number> {
    return this.#version;
  }

  async supportsProgressRequests(): Promise<boolean> {
    return true;
  }

  watch(prefix: string, version: number, signal: AbortSignal): StorageWatch {
    const watcher: Watcher = { prefix, isDue: false, wake: () => {} };
    const batches = this.#watch(watcher, version, signal);
    return { [Symbol.asyncIterator]: () => batches, requestProgress: () => wake(watcher) };
  }

  async *#watch(
    watcher: Watcher,
    version: number,
    signal: AbortSignal,
  ): AsyncGenerator<StorageBatch> {
    if (version < this.#compacted) throw versionTooOldError();
    let at = this.#log.findIndex((event) => event.version > version);
    if (at < 0) at = this.#log.length;
    else watcher.isDue = true;
    const stop = (): void => wake(watcher);
    signal.addEventListener("abort", stop);
    this.#watchers.add(watcher);
    try {
      for (;;) {
        if (!watcher.isDue) await new Promise<void>((resolve) => (watcher.wake = resolve));
        if (signal.aborted) return;
        watcher.isDue = false;
        const events: StorageEvent[] = [];
        for (; at < this.#log.length; at++) {
          const event = this.#log[at];
          if (event?.key.startsWith(watcher.prefix)) events.push(event);
        }
        yield { version: this.#version, events };
      }
    } finally {
      this.#watchers.delete(watcher);
      signal.removeEventListener("abort", stop);
    }
  }

  /** Drops all states before `version`, like the compaction of a store. */
  compact(version: number = this.#version): void {
    this.#compacted = version;
  }

  /**
   * The state at `version`, replayed from the events. All events are kept, because this storage
   * only lives as long as a simulation or a test.
   */
  #objectsAt(version: number): Map<string, StorageEntry> {
    if (version < this.#compacted) throw versionTooOldError();
    if (version > this.#version)
      throw new ApiError("Timeout", `Too large resource version: ${version}`);
    const objects = new Map<string, StorageEntry>();
    for (const event of this.#log) {
      if (event.version > version) break;
      const { key } = event;
      if (event.type === "put") objects.set(key, { object: event.object, version: event.version });
      else objects.delete(key);
    }
    return objects;
  }

  #remove(key: string, version: number): number {
    this.#objects.delete(key);
    this.#keys.remove(key);
    return this.#record({ type: "delete", key, version });
  }

  #put(key: string, object: KubeObject, version: number = ++this.#version): number {
    const stored = { object: copyTree(object), version };
    if (!this.#objects.has(key)) this.#keys.add(key);
    this.#objects.set(key, stored);
    return this.#record({ type: "put", key, ...stored });
  }

  #record(event: StorageEvent): number {
    this.#log.push(event);
    for (const watcher of this.#watchers) {
      if (event.key.startsWith(watcher.prefix)) wake(watcher);
    }
    return event.version;
  }
}

function wake(watcher: Watcher): void {
  watcher.isDue = true;
  watcher.wake();
}

function keysIn(keys: readonly string[], prefix: string, after: string): readonly string[] {
  return keys.filter((key) => key.startsWith(prefix) && key > after).toSorted();
}

function versionTooOldError(): ApiError {
  return expiredError("The resourceVersion for the provided list is too old.");
}
