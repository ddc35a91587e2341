/**
 * The in-memory store that all API servers share. It passes the same test suite as the real store.
 * Listeners are notified of each change at once. Each API server reaches the store through its own
 * `StoreLink`, which adds delay. Another server may therefore write between a server's read and its
 * write, and watches may be seconds behind.
 */
import type { KubeObject } from "@sagong/api";
import {
  type ListRequest,
  MemoryStorage,
  type Storage,
  type StorageBatch,
  type StorageEntry,
  type StorageWatch,
  type StoredList,
} from "@sagong/apiserver/storage";
import { sleep } from "@sagong/base";
import type { World } from "../world/world.ts";
import type { SimulatedProcess } from "./simulated-process.ts";

/** An object before and after a change; undefined if it did not exist or was deleted. */
export interface StoreChange {
  readonly key: string;
  readonly version: number;
  readonly before: KubeObject | undefined;
  readonly after: KubeObject | undefined;
}

export class SimulatedStore {
  readonly memory: MemoryStorage = new MemoryStorage();
  /** Objects by the first part of their key, such as `/pods/`. */
  readonly #folders = new Map<string, Map<string, KubeObject>>();
  readonly #onChange: (change: StoreChange) => void;

  constructor(onChange: (change: StoreChange) => void) {
    this.#onChange = onChange;
  }

  /** The current objects of a folder such as `/pods/`, or of all folders with `/`. */
  list(folder: string): KubeObject[] {
    if (folder === "/") return [...this.#folders.values()].flatMap((one) => [...one.values()]);
    return [...(this.#folders.get(folder)?.values() ?? [])];
  }

  async create(key: string, object: KubeObject): Promise<number | undefined> {
    return this.#recordChange(key, object, await this.memory.create(key, object));
  }

  async update(key: string, object: KubeObject, expected: number): Promise<number | undefined> {
    return this.#recordChange(key, object, await this.memory.update(key, object, expected));
  }

  async delete(key: string, expected: number): Promise<number | undefined> {
    return this.#recordChange(key, undefined, await this.memory.delete(key, expected));
  }

  async commit(
    ...[changes, others, removed = []]: Parameters<Storage["commit"]>
  ): Promise<number | undefined> {
    const version = await this.memory.commit(changes, others, removed);
    for (const { key, object } of changes) this.#recordChange(key, object, version);
    for (const { key } of removed) this.#recordChange(key, undefined, version);
    return version;
  }

  #recordChange(
    key: string,
    after: KubeObject | undefined,
    version: number | undefined,
  ): number | undefined {
    if (version === undefined) return undefined;
    const name = key.slice(0, key.indexOf("/", 1) + 1);
    const folder = this.#folders.getOrInsertComputed(name, () => new Map());
    const before = folder.get(key);
    if (after) folder.set(key, after);
    else folder.delete(key);
    this.#onChange({ key, version, before, after });
    return version;
  }
}

export interface StoreLinkOptions {
  readonly world: World;
  readonly store: SimulatedStore;
  /** The process of the API server. */
  readonly process: SimulatedProcess;
  /** One-way delay between server and store; 0 means no delay. */
  readonly delayMs: () => number;
  /** Time until which events of watches are held back, so that the server's caches are stale. */
  readonly heldUntilMs: () => number;
}

export class StoreLink implements Storage {
  readonly #options: StoreLinkOptions;

  constructor(options: StoreLinkOptions) {
    this.#options = options;
  }

  get(key: string): Promise<StorageEntry | undefined> {
    return this.#executeOverLink(() => this.#options.store.memory.get(key));
  }

  list(prefix: string, request?: ListRequest): Promise<StoredList> {
    return this.#executeOverLink(() => this.#options.store.memory.list(prefix, request));
  }

  create(key: string, object: KubeObject): Promise<number | undefined> {
    return this.#executeOverLink(() => this.#options.store.create(key, object));
  }

  update(key: string, object: KubeObject, expected: number): Promise<number | undefined> {
    return this.#executeOverLink(() => this.#options.store.update(key, object, expected));
  }

  delete(key: string, expected: number): Promise<number | undefined> {
    return this.#executeOverLink(() => this.#options.store.delete(key, expected));
  }

  commit(...asked: Parameters<Storage["commit"]>): Promise<number | undefined> {
    return this.#executeOverLink(() => this.#options.store.commit(...asked));
  }

  currentVersion(): Promise<number> {
    return this.#executeOverLink(() => this.#options.store.memory.currentVersion());
  }

  supportsProgressRequests(): Promise<boolean> {
    return this.#options.store.memory.supportsProgressRequests();
  }

  watch(prefix: string, version: number, signal: AbortSignal): StorageWatch {
    const watch = this.#options.store.memory.watch(prefix, version, signal);
    const batches = this.#delayedBatches(watch, signal);
    return {
      [Symbol.asyncIterator]: () => batches,
      requestProgress: () => watch.requestProgress(),
    };
  }

  /** Executes the request even if its sender dies in the meantime. The sender then gets no answer. */
  #executeOverLink<T>(act: () => Promise<T>): Promise<T> {
    const { world, process, delayMs } = this.#options;
    const [thereMs, backMs] = [delayMs(), delayMs()];
    if (thereMs === 0 && backMs === 0) return act();
    return new Promise((resolve, reject) => {
      world.after(thereMs, () => {
        act().then(
          (value) => process.gate.after(backMs, () => resolve(value)),
          (error: unknown) => process.gate.after(backMs, () => reject(error)),
        );
      });
    });
  }

  async *#delayedBatches(watch: StorageWatch, signal: AbortSignal): AsyncGenerator<StorageBatch> {
    const { world, process, heldUntilMs } = this.#options;
    for await (const batch of watch) {
      while (world.nowMs < heldUntilMs() && !signal.aborted) {
        // The loop below checks the signal.
        await sleep(process.clock, heldUntilMs() - world.nowMs, signal);
      }
      if (signal.aborted) return;
      yield batch;
    }
  }
}
