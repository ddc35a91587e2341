/** Runs tasks with the same key one after the other, so that they do not overlap. */
import { Mutex } from "./mutex.ts";

export class KeyMutex {
  readonly #all = new Map<string, { readonly mutex: Mutex; count: number }>();

  /** Starts `work` when all earlier work for `key` has ended. Settles like `work`. */
  async run<T>(key: string, work: () => Promise<T>): Promise<T> {
    const entry = this.#all.getOrInsertComputed(key, () => ({ mutex: new Mutex(), count: 0 }));
    entry.count++;
    try {
      return await entry.mutex.run(work);
    } finally {
      if (--entry.count === 0) this.#all.delete(key);
    }
  }
}
