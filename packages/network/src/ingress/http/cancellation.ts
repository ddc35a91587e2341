/**
 * Cancels an attempt when nobody waits for its response any more. Has only one listener, because
 * only one attempt runs at a time. An AbortSignal is not used, because it costs more time per
 * request than routing does.
 */
export class Cancellation {
  /** Called once by `cancel`. */
  onCancel: (() => void) | undefined;
  #isCancelled = false;

  get isCancelled(): boolean {
    return this.#isCancelled;
  }

  cancel(): void {
    if (this.#isCancelled) return;
    this.#isCancelled = true;
    this.onCancel?.();
  }
}
