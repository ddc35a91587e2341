/**
 * Limits the memory that grown receive windows may fill. A window is a promise to accept data that
 * nobody may read, and it cannot be taken back. So its bytes count until its stream or connection
 * ends.
 */

/** One request gets at most this share of the free bytes, so that later connections get some too. */
const SHARE_MAX = 1 / 4;

export class WindowBudget {
  readonly #bytesMax: number;
  #takenBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get takenBytes(): number {
    return this.#takenBytes;
  }

  /** Takes up to `wantedBytes`, and returns how many it took. */
  take(wantedBytes: number): number {
    const freeBytes = this.#bytesMax - this.#takenBytes;
    const bytes = Math.max(0, Math.min(wantedBytes, Math.floor(freeBytes * SHARE_MAX)));
    this.#takenBytes += bytes;
    return bytes;
  }

  release(bytes: number): void {
    this.#takenBytes -= bytes;
  }
}

/** The budget that all servers and channels of a process share. */
export const PROCESS_WINDOW_BUDGET: WindowBudget = new WindowBudget(128 * 1024 * 1024);
