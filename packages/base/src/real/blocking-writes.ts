/**
 * Decides whether the next disk write may block the calling thread. Writing on another thread costs
 * two wake-ups: one for the write, one for its result. If the disk needs only 0.1 ms, the wake-ups
 * cost more than the write.
 */

/** Maximum duration of a fast write. On a busy machine, some writes take longer on any disk. */
const FAST_MS = 0.5;
/** Number of slow writes in a row after which writes no longer block. */
const SLOW_MAX = 16;
/** A single write of this duration is enough to move writes to another thread. */
const STALL_MS = 50;
/** Number of writes made on another thread before blocking writes are tried again. */
const PAUSE_WRITES = 1_000;

export class BlockingWritePolicy {
  readonly #isAllowed: () => boolean;
  #slow = 0;
  #pause = 0;

  /** `isAllowed` returns false while the thread has work that must go on if the disk hangs. */
  constructor(isAllowed: () => boolean = () => true) {
    this.#isAllowed = isAllowed;
  }

  /** Must be called once for each write. */
  mayBlock(): boolean {
    if (this.#pause === 0) return this.#isAllowed();
    this.#pause--;
    return false;
  }

  /** Must be called after each write that has blocked. */
  recordDuration(ms: number): void {
    this.#slow = ms > FAST_MS ? this.#slow + 1 : 0;
    if (this.#slow < SLOW_MAX && ms < STALL_MS) return;
    this.#slow = 0;
    this.#pause = PAUSE_WRITES;
  }
}
