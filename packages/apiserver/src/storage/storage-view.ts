/**
 * A storage that converts all objects when they are read, so that objects of older versions look
 * like newly written ones. Kubernetes applies defaults to decoded objects in the same way. Writes
 * are not changed.
 */
import { type KubeObject, type Pause, runWithPauses, type Steps } from "@sagong/api";
import type {
  ListRequest,
  Storage,
  StorageBatch,
  StorageEvent,
  StorageWatch,
  StorageEntry,
  StoredItem,
  StoredList,
} from "./storage.ts";
import { StorageWrapper } from "./storage-wrapper.ts";

export class StorageView extends StorageWrapper {
  readonly #read: (object: KubeObject) => KubeObject;
  readonly #pause: Pause;

  constructor(storage: Storage, read: (object: KubeObject) => KubeObject, pause: Pause) {
    super(storage);
    this.#pause = pause;
    this.#read = read;
  }

  async get(key: string): Promise<StorageEntry | undefined> {
    const stored = await this.storage.get(key);
    return stored && this.#convertEntry(stored);
  }

  async list(prefix: string, request?: ListRequest): Promise<StoredList> {
    const list = await this.storage.list(prefix, request);
    return { ...list, items: await runWithPauses(this.#convertItems(list.items), this.#pause) };
  }

  *#convertItems(stored: readonly StoredItem[]): Steps<readonly StoredItem[]> {
    const items: StoredItem[] = [];
    for (const item of stored) {
      items.push({ key: item.key, ...this.#convertEntry(item) });
      yield;
    }
    return items;
  }

  protected override async *read(watch: StorageWatch): AsyncGenerator<StorageBatch> {
    for await (const { version, events } of watch)
      yield { version, events: events.map((event) => this.#convertEvent(event)) };
  }

  #convertEvent(event: StorageEvent): StorageEvent {
    return event.type === "put" ? { ...event, object: this.#read(event.object) } : event;
  }

  #convertEntry({ object, ...rest }: StorageEntry): StorageEntry {
    return { ...rest, object: this.#read(object) };
  }
}
