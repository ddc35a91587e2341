/** Presents a past state as a read-only storage. */
import { ApiError } from "@sagong/api";
import type { Storage, StorageEntry, StorageWatch, StoredList } from "../storage/storage.ts";
import type { HistoryReader } from "./past.ts";

export class PastStorage implements Storage {
  readonly #past: Pick<HistoryReader, "get" | "list">;
  readonly #revision: number;

  constructor(past: Pick<HistoryReader, "get" | "list">, revision: number) {
    this.#past = past;
    this.#revision = revision;
  }

  get(key: string): Promise<StorageEntry | undefined> {
    return this.#past.get(key, this.#revision);
  }

  /** Always returns the complete list. */
  async list(prefix: string): Promise<StoredList> {
    const items = await this.#past.list(prefix, this.#revision);
    return { items, version: this.#revision, more: false, remaining: 0 };
  }

  create(): Promise<never> {
    return rejectWrite();
  }

  update(): Promise<never> {
    return rejectWrite();
  }

  delete(): Promise<never> {
    return rejectWrite();
  }

  commit(): Promise<never> {
    return rejectWrite();
  }

  async currentVersion(): Promise<number> {
    return this.#revision;
  }

  async supportsProgressRequests(): Promise<boolean> {
    return true;
  }

  watch(): StorageWatch {
    throw new ApiError("MethodNotAllowed", "the past does not change");
  }
}

async function rejectWrite(): Promise<never> {
  throw new ApiError("MethodNotAllowed", "the past cannot be changed");
}
