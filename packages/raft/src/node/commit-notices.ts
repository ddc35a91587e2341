/**
 * Decides when followers are told of a commit that no append has carried to them. A separate notice
 * wakes up each follower, which costs a fifth of all the work of a single write. The next append
 * usually follows soon and carries the commit index for free. So the notice waits briefly for an
 * append, and longer if no client uses the followers that need it. There is no wait if a follower's
 * own clients write: they are answered only after that follower has applied their writes.
 */
import type { Clock, Timer } from "@sagong/base";

/** Maximum delay of a notice, in milliseconds. Watchers and serializable reads of a follower see it. */
const HELD_MS = 2;
/** Milliseconds after a forwarded write during which more writes are expected from that follower. */
const FORWARDING_MS = 1_000;

export class CommitNotices {
  readonly #clock: Clock;
  readonly #idleMs: number;
  readonly #onDue: () => void;
  #timer: Timer | undefined;
  /** Monotonic time at which the timer fires. */
  #dueMs = Number.POSITIVE_INFINITY;
  #isDue = false;
  #forwardedMs = Number.NEGATIVE_INFINITY;

  /**
   * `onDue` is called when a notice must not be delayed any longer. `idleMs` is the maximum delay
   * if clients use none of the waiting followers.
   */
  constructor(
    clock: Clock,
    { idleMs, onDue }: { readonly idleMs: number; readonly onDue: () => void },
  ) {
    this.#clock = clock;
    this.#idleMs = Math.max(idleMs, HELD_MS);
    this.#onDue = onDue;
  }

  /** Called when a follower has forwarded a write of its clients. */
  onForwarded(): void {
    this.#forwardedMs = this.#clock.monotonicMs();
  }

  get areHeld(): boolean {
    return !this.#isDue && this.#clock.monotonicMs() - this.#forwardedMs > FORWARDING_MS;
  }

  /**
   * Called after the messages of a turn are sent. `hasUntold`: some follower does not know the
   * commit index yet. `hasClients`: clients use such a follower.
   */
  afterTurn(hasUntold: boolean, { hasClients }: { readonly hasClients: boolean }): void {
    this.#isDue = false;
    if (!hasUntold) return;
    const heldMs = hasClients ? HELD_MS : this.#idleMs;
    const dueMs = this.#clock.monotonicMs() + heldMs;
    if (this.#timer && this.#dueMs <= dueMs) return;
    this.#timer?.cancel();
    this.#dueMs = dueMs;
    this.#timer = this.#clock.schedule(heldMs, () => {
      this.#timer = undefined;
      this.#isDue = true;
      this.#onDue();
    });
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
