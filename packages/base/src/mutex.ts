/** Runs work one after the other: each task starts when the previous one has ended, successfully or not. */
export class Mutex {
  #last: Promise<unknown> = Promise.resolve();

  /** Starts `work` when all earlier work has ended. Settles like `work`. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined); // The caller of `run` gets the error.
    return done;
  }

  /** Resolves when all work that was added so far has ended. */
  async waitUntilIdle(): Promise<void> {
    await this.#last;
  }
}
