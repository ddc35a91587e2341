/**
 * Limits the total size of one call's concurrent writes. Small writes all start at once, so the
 * store can commit them together. Large writes wait, in order, until the client has read earlier
 * answers.
 */
import { ApiError } from "@sagong/api";
import { MAX_RUNNING_BATCH_BYTES } from "@sagong/api/limits";

export interface WriteWindowOptions {
  readonly writes: number;
  readonly call: { readonly signal: AbortSignal };
  /** Reports when the call stops or resumes work. A call that only waits for its client is not busy. */
  readonly onBusy: (isBusy: boolean) => void;
}

interface Waiter {
  readonly index: number;
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: ApiError) => void;
}

export class WriteLimiter {
  readonly #options: WriteWindowOptions;
  readonly #waiters: Waiter[] = [];
  /** The bytes that each write holds, by its index. */
  readonly #held: number[] = [];
  #heldBytes = 0;
  /** The number of writes that are neither finished nor waiting. */
  #running: number;
  #isListening = false;

  constructor(options: WriteWindowOptions) {
    this.#options = options;
    this.#running = options.writes;
  }

  /**
   * Returns undefined if the write may start at once. Otherwise returns a promise, which rejects
   * with `ApiError` if the call ends first.
   */
  enter(index: number, bytes: number): Promise<void> | undefined {
    if (this.#waiters.length === 0 && this.#tryReserveBytes(index, bytes)) return undefined;
    return new Promise((resolve, reject) => {
      this.#waiters.push({ index, bytes, resolve, reject });
      this.#addRunning(-1);
      this.#rejectWaitersOnAbort();
    });
  }

  /** Must be called once for each write, when it has its answer. */
  finish(): void {
    this.#addRunning(-1);
  }

  /** Frees the bytes of a write whose answer was sent. */
  release(index: number): void {
    this.#heldBytes -= this.#held[index] ?? 0;
    for (let next = this.#waiters[0]; next; next = this.#waiters[0]) {
      if (!this.#tryReserveBytes(next.index, next.bytes)) return;
      this.#waiters.shift();
      this.#addRunning(1);
      next.resolve();
    }
  }

  /** A write above the limit runs alone. */
  #tryReserveBytes(index: number, bytes: number): boolean {
    if (this.#heldBytes > 0 && this.#heldBytes + bytes > MAX_RUNNING_BATCH_BYTES) return false;
    this.#held[index] = bytes;
    this.#heldBytes += bytes;
    return true;
  }

  #addRunning(change: 1 | -1): void {
    const wasBusy = this.#running > 0;
    this.#running += change;
    if (wasBusy !== this.#running > 0) this.#options.onBusy(!wasBusy);
  }

  #rejectWaitersOnAbort(): void {
    const { signal } = this.#options.call;
    if (signal.aborted) this.#rejectWaiters();
    else if (!this.#isListening) signal.addEventListener("abort", () => this.#rejectWaiters());
    this.#isListening = true;
  }

  #rejectWaiters(): void {
    for (const { reject } of this.#waiters.splice(0)) {
      this.#addRunning(1);
      reject(callEndedError());
    }
  }
}

export function callEndedError(): ApiError {
  return new ApiError("Timeout", "the call has ended before this write could start");
}
