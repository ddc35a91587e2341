/**
 * Reads responses from a handler's iterator, as fast as the client reads them. Requests one
 * response at a time, and does not race that request against the end of the call. If the call ends,
 * the pump stops and ignores later responses.
 */

/** The receiver of the responses. Its methods never throw. */
export interface PumpSink {
  /** Sends a response. Returns false if the next one should wait for `resume`. */
  send(response: unknown): boolean;
  end(): void;
  fail(error: unknown): void;
}

export class ResponsePump {
  readonly #iterator: AsyncIterator<unknown>;
  readonly #sink: PumpSink;
  #isStopped = false;
  #isPulling = false;
  readonly #onResult = (result: IteratorResult<unknown>): void => {
    this.#isPulling = false;
    if (this.#isStopped) return;
    if (result.done) {
      this.#isStopped = true;
      this.#sink.end();
    } else if (this.#sink.send(result.value)) {
      this.resume();
    }
  };
  readonly #onError = (error: unknown): void => {
    this.#isPulling = false;
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#sink.fail(error);
  };

  constructor(responses: AsyncIterable<unknown>, sink: PumpSink) {
    this.#iterator = responses[Symbol.asyncIterator]();
    this.#sink = sink;
  }

  /** Requests the next response, unless a request is already in progress. */
  resume(): void {
    if (this.#isStopped || this.#isPulling) return;
    this.#isPulling = true;
    try {
      this.#iterator.next().then(this.#onResult, this.#onError);
    } catch (error) {
      this.#onError(error);
    }
  }

  /**
   * Stops the pump, and tells the handler to clean up. The handler may still be in an `await`, and
   * finish later.
   */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    try {
      this.#iterator.return?.().catch(() => {}); // Errors from the iterator no longer matter.
    } catch {
      // Errors from the iterator no longer matter.
    }
  }
}
