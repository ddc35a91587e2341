import type { Storage, StorageBatch, StorageWatch } from "./storage.ts";

/**
 * Base class for a storage that wraps another one and converts its objects. All other calls are
 * forwarded.
 */
export abstract class StorageWrapper implements Storage {
  protected readonly storage: Storage;

  constructor(storage: Storage) {
    this.storage = storage;
  }

  abstract get(...args: Parameters<Storage["get"]>): ReturnType<Storage["get"]>;
  abstract list(...args: Parameters<Storage["list"]>): ReturnType<Storage["list"]>;
  protected abstract read(watch: StorageWatch): AsyncGenerator<StorageBatch>;

  create(...write: Parameters<Storage["create"]>): Promise<number | undefined> {
    return this.storage.create(...write);
  }

  update(...write: Parameters<Storage["update"]>): Promise<number | undefined> {
    return this.storage.update(...write);
  }

  commit(...args: Parameters<Storage["commit"]>): Promise<number | undefined> {
    return this.storage.commit(...args);
  }

  delete(...args: Parameters<Storage["delete"]>): Promise<number | undefined> {
    return this.storage.delete(...args);
  }

  currentVersion(): Promise<number> {
    return this.storage.currentVersion();
  }

  supportsProgressRequests(): Promise<boolean> {
    return this.storage.supportsProgressRequests();
  }

  watch(prefix: string, version: number, signal: AbortSignal): StorageWatch {
    const watch = this.storage.watch(prefix, version, signal);
    const batches = this.read(watch);
    return {
      [Symbol.asyncIterator]: () => batches,
      requestProgress: () => watch.requestProgress(),
    };
  }
}
