/**
 * Combines concurrent calls of the same request. Callers that arrive while a request is in progress
 * share the next request, because an answer must not be older than the call.
 */
export class SingleFlight<T> {
  readonly #request: () => Promise<T>;
  #running: Promise<T> | undefined;
  #next: Promise<T> | undefined;

  constructor(put: () => Promise<T>) {
    this.#request = put;
  }

  /** The response to a request that starts after this call. */
  run(): Promise<T> {
    if (!this.#running) return this.#startRequest();
    this.#next ??= this.#running.then(
      () => this.#startRequest(),
      () => this.#startRequest(),
    );
    return this.#next;
  }

  #startRequest(): Promise<T> {
    this.#next = undefined;
    const running = this.#request().finally(() => {
      if (this.#running === running) this.#running = undefined;
    });
    this.#running = running;
    return running;
  }
}
