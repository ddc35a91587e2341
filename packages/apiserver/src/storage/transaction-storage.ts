/**
 * A storage that collects writes. Reads through it see them; other clients see none until all are
 * stored with one version.
 *
 * T1 Each object that was read by key becomes a condition: the transaction is only stored if all of
 *    them are unchanged.
 */
import { ApiError, type KubeObject } from "@sagong/api";
import type {
  ListRequest,
  Storage,
  StorageChange,
  StorageCondition,
  StorageEntry,
  StorageWatch,
  StoredItem,
  StoredList,
  WriteNote,
} from "./storage.ts";

/** Later than every version of the store. */
export const PENDING_VERSION: number = Number.MAX_SAFE_INTEGER;

interface PendingChange {
  /** Undefined if the object is deleted. */
  readonly object: KubeObject | undefined;
  readonly ttlSeconds: number | undefined;
}

export class TransactionStorage implements Storage {
  readonly #storage: Storage;
  /** Version at the first read, by key. */
  readonly #read = new Map<string, number>();
  readonly #changes = new Map<string, PendingChange>();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  /** Number of operations for the store. */
  get operations(): number {
    return new Set([...this.#read.keys(), ...this.#changes.keys()]).size;
  }

  /**
   * False if nothing was written, or if every written object was created and then deleted again.
   */
  get hasChanges(): boolean {
    return [...this.#changes].some(([key, { object }]) => object || this.#read.get(key));
  }

  /** The written objects by key. Undefined stands for a deletion. */
  pendingBelow(prefix: string): ReadonlyMap<string, KubeObject | undefined> {
    const found = new Map<string, KubeObject | undefined>();
    for (const [key, { object }] of this.#changes)
      if (key.startsWith(prefix)) found.set(key, object);
    return found;
  }

  /**
   * Stores the changes, and resolves with their version. Undefined if an object that was read has
   * changed since.
   */
  async finish(note?: WriteNote): Promise<number | undefined> {
    const changes: StorageChange[] = [];
    const removed: StorageCondition[] = [];
    const others: StorageCondition[] = [];
    for (const [key, expected] of this.#read) {
      const change = this.#changes.get(key);
      if (change?.object) {
        const { object, ttlSeconds } = change;
        changes.push({ key, expected, object, ttlSeconds });
      } else if (change && expected > 0) removed.push({ key, expected });
      else others.push({ key, expected });
    }
    if (!this.hasChanges) return this.#storage.currentVersion();
    return this.#storage.commit(changes, others, removed, note);
  }

  async get(key: string): Promise<StorageEntry | undefined> {
    const change = this.#changes.get(key);
    if (change) return change.object && { object: change.object, version: PENDING_VERSION };
    const stored = await this.#storage.get(key);
    const version = stored?.version ?? 0;
    const known = this.#read.get(key);
    // If the object changes between two reads, `finish()` detects it.
    if (known === undefined) this.#read.set(key, version);
    return stored;
  }

  /** Always returns the complete list. */
  async list(prefix: string, { after = "" }: ListRequest = {}): Promise<StoredList> {
    const { items, version } = await this.#storage.list(prefix, { after: after || undefined });
    const all = new Map<string, StoredItem>(items.map((item) => [item.key, item]));
    for (const [key, { object }] of this.#changes) {
      if (!key.startsWith(prefix) || key <= after) continue;
      if (object) all.set(key, { key, object, version: PENDING_VERSION });
      else all.delete(key);
    }
    const sorted = [...all.values()].toSorted((a, b) => (a.key < b.key ? -1 : 1));
    return { items: sorted, version, more: false, remaining: 0 };
  }

  create(key: string, object: KubeObject, ttlSeconds?: number): Promise<number | undefined> {
    return this.commit([{ key, object, expected: 0, ttlSeconds }]);
  }

  update(
    key: string,
    object: KubeObject,
    expected: number,
    ttlSeconds?: number,
  ): Promise<number | undefined> {
    return this.commit([{ key, object, expected, ttlSeconds }]);
  }

  delete(key: string, expected: number): Promise<number | undefined> {
    return this.commit([], [], [{ key, expected }]);
  }

  async commit(
    changes: readonly StorageChange[],
    others: readonly StorageCondition[] = [],
    removed: readonly StorageCondition[] = [],
  ): Promise<number | undefined> {
    for (const { key, expected } of [...changes, ...others, ...removed]) {
      if (((await this.get(key))?.version ?? 0) !== expected) return undefined;
    }
    for (const { key, object, ttlSeconds } of changes)
      this.#changes.set(key, { object, ttlSeconds });
    for (const { key } of removed) {
      this.#changes.set(key, { object: undefined, ttlSeconds: undefined });
    }
    return PENDING_VERSION;
  }

  currentVersion(): Promise<number> {
    return this.#storage.currentVersion();
  }

  supportsProgressRequests(): Promise<boolean> {
    return this.#storage.supportsProgressRequests();
  }

  watch(): StorageWatch {
    throw new ApiError("MethodNotAllowed", "a transaction is not watched: nobody sees it yet");
  }
}
