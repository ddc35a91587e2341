/**
 * Signals that a request timed out, its client disconnected, or the server is shutting down. The
 * AbortSignal is only created on demand: most requests never use it, and creating it costs a tenth
 * as much as a read.
 */
import type { HttpRequest } from "@sagong/rpc";

/**
 * All requests share one error, because creating a stack trace costs more than routing a request.
 */
const OVER = new Error("the request is over");

export class RequestSignal {
  readonly #request: HttpRequest;
  readonly #closing: AbortSignal;
  #controller: AbortController | undefined;
  #reason: Error | undefined;
  readonly #stop = (): void => this.abort(OVER);

  constructor(request: HttpRequest, closing: AbortSignal) {
    this.#request = request;
    this.#closing = closing;
  }

  get signal(): AbortSignal {
    if (this.#controller) return this.#controller.signal;
    this.#controller = new AbortController();
    const { signal } = this.#request;
    if (this.#reason || signal.aborted || this.#closing.aborted)
      this.#controller.abort(this.#reason ?? OVER);
    signal.addEventListener("abort", this.#stop);
    this.#closing.addEventListener("abort", this.#stop);
    return this.#controller.signal;
  }

  abort(reason: Error): void {
    this.#reason ??= reason;
    this.#controller?.abort(reason);
  }

  /** Call this when the response has been sent. */
  release(): void {
    if (this.#controller) this.#closing.removeEventListener("abort", this.#stop);
  }
}
