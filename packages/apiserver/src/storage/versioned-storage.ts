/**
 * A storage for objects that may be stored in several versions of their kind. Reads convert them to
 * one version, and writes convert them to the storage version. Objects of other kinds in the same
 * transaction are not changed.
 */
import type { StoredVersions } from "@sagong/api/kinds";
import type {
  ListRequest,
  Storage,
  StorageBatch,
  StorageWatch,
  StorageEntry,
  StoredList,
} from "./storage.ts";
import { StorageWrapper } from "./storage-wrapper.ts";

export class VersionedStorage extends StorageWrapper {
  readonly #prefix: string;
  readonly #versions: StoredVersions;

  /** `prefix` is the key prefix of the kind's objects. */
  constructor(storage: Storage, prefix: string, versions: StoredVersions) {
    super(storage);
    this.#prefix = prefix;
    this.#versions = versions;
  }

  async get(key: string): Promise<StorageEntry | undefined> {
    const stored = await this.storage.get(key);
    return stored && (await this.#convertAll([stored]))[0];
  }

  async list(prefix: string, request?: ListRequest): Promise<StoredList> {
    const list = await this.storage.list(prefix, request);
    return { ...list, items: await this.#convertAll(list.items) };
  }

  override async create(
    ...[key, object, ttl]: Parameters<Storage["create"]>
  ): Promise<number | undefined> {
    return this.storage.create(key, await this.#versions.write(object), ttl);
  }

  override async update(
    ...[key, object, ...rest]: Parameters<Storage["update"]>
  ): Promise<number | undefined> {
    return this.storage.update(key, await this.#versions.write(object), ...rest);
  }

  override async commit(
    ...[changes, ...rest]: Parameters<Storage["commit"]>
  ): Promise<number | undefined> {
    const written = changes.map(async (change) =>
      change.key.startsWith(this.#prefix)
        ? { ...change, object: await this.#versions.write(change.object) }
        : change,
    );
    return this.storage.commit(await Promise.all(written), ...rest);
  }

  protected override async *read(watch: StorageWatch): AsyncGenerator<StorageBatch> {
    for await (const { version, events } of watch) {
      const puts = events.filter((event) => event.type === "put");
      const read = (await this.#convertAll(puts)).values();
      yield {
        version,
        events: events.map((event) => {
          const next = event.type === "put" ? read.next().value : undefined;
          return next ?? event;
        }),
      };
    }
  }

  /** Converts all objects in one call, because a webhook may do the conversion. */
  async #convertAll<T extends StorageEntry>(all: readonly T[]): Promise<T[]> {
    if (all.length === 0) return [];
    const objects = await this.#versions.read(all.map(({ object }) => object));
    return all.map((stored, i) => ({
      ...stored,
      object: objects[i] ?? stored.object,
      isStale: stored.isStale === true || stored.object.apiVersion !== this.#versions.apiVersion,
    }));
  }
}
