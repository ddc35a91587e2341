/**
 * Decides when to notify followers of a commit that no append has carried to them. A separate
 * notice wakes up each follower, which accounts for a fifth of a single write's work. The next
 * append usually follows soon and carries the commit index for free. The notice therefore waits
 * briefly for an append, and waits longer if the affected followers have no clients. There is no
 * wait if a follower's clients are writing, because they get a response only after that follower
 * has applied their writes.
 */
import type { Clock, Timer } from "@sagong/base";

/**
 * Maximum delay for a notice, in milliseconds. Watchers and serializable reads on a follower notice
 * this delay.
 */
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
   * if no waiting follower has clients.
   */
  constructor(
    clock: Clock,
    { idleMs, onDue }: { readonly idleMs: number; readonly onDue: () => void },
  ) {
    this.#clock = clock;
    this.#idleMs = Math.max(idleMs, HELD_MS);
    this.#onDue = onDue;
  }

  /** Called when a follower has forwarded a write from one of its clients. */
  onForwarded(): void {
    this.#forwardedMs = this.#clock.monotonicMs();
  }

  get areHeld(): boolean {
    return !this.#isDue && this.#clock.monotonicMs() - this.#forwardedMs > FORWARDING_MS;
  }

  /**
   * Called after a turn's messages are sent. `hasUntold` is true if some follower does not know the
   * commit index yet. `hasClients` is true if such a follower has clients.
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
