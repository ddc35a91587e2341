/**
 * Decides how long the requests of many clients are gathered before they leave as a batch. A small
 * batch costs the members nearly as much as a large one. Without a delay, clients that wait for
 * their answers form groups that take turns, and each batch has the requests of only one group:
 *
 *     group A   under way ─────▶ answered ─▶ next requests ─┐
 *     group B   gathered, waits for the answers to A ───────┴▶ one batch from now on
 *
 * B1 a few requests, and batches that are large enough, are never delayed.
 * B2 a delay is limited. If the clients do not send again in time, the delay was wasted. Many
 *    batches are then sent undelayed before the next attempt.
 */
import type { Clock, Timer } from "@sagong/base";

/** Minimum number of waiting requests for which a delay pays off. */
const REQUESTS_MIN = 16;
/** A batch of this size is not delayed, because more requests would gain little. */
const LARGE_BYTES = 32 * 1024;
/** Maximum milliseconds to wait for the answers to earlier requests. */
const ANSWERS_MS = 25;
/**
 * Minimum and maximum time, in milliseconds, to wait for clients to send again after they got their
 * answers. Within these limits, the wait is half the duration of a batch.
 */
const RETURN_MIN_MS = 1;
const RETURN_MAX_MS = 10;
/** A batch is complete when this share of the clients has sent a request. */
const RETURNED_MIN = 7 / 8;
/**
 * Factor for the number of batches sent undelayed after a wasted delay. Each wasted delay
 * multiplies that number, and each useful delay divides it.
 */
const UNDELAYED_FACTOR = 4;
/**
 * Maximum number of undelayed batches. A useless delay costs at most the time of a few batches, so
 * one in 256 is not noticeable.
 */
const UNDELAYED_MAX = 256;

export interface GatheredBatch {
  readonly requests: number;
  readonly bytes: number;
  /** Number of earlier requests that are not answered yet. */
  readonly underWay: number;
}

export class BatchDelay {
  readonly #clock: Clock;
  readonly #onDue: () => void;
  #timer: Timer | undefined;
  #awaits: "answers" | "requests" = "answers";
  #isDue = false;
  /** Monotonic time at which the last batch was sent. */
  #leftMs = 0;
  /** Number of requests that were waiting at the same time since the last batch was sent. */
  #clients = 0;
  /** Number of batches that will leave without a delay. */
  #undelayed = 0;
  #failures = 0;

  /** `onDue` is called when the gathered requests must leave. */
  constructor(clock: Clock, onDue: () => void) {
    this.#clock = clock;
    this.#onDue = onDue;
  }

  /**
   * Starts or continues a delay. Returns false if the caller must send the gathered requests now.
   * Call it again after each new request, and when all earlier requests are answered.
   */
  tryDelay({ requests, bytes, underWay }: GatheredBatch): boolean {
    const waiting = requests + underWay;
    this.#clients = Math.max(this.#clients, waiting);
    const isComplete = underWay === 0 && requests >= RETURNED_MIN * this.#clients;
    const isWorthIt = waiting >= REQUESTS_MIN && bytes < LARGE_BYTES && !isComplete;
    if (isWorthIt && !this.#isDue && this.#undelayed === 0) {
      this.#waitFor(underWay > 0 ? "answers" : "requests");
      return true;
    }
    this.#recordOutcome();
    this.stop();
    this.#clients = waiting;
    this.#leftMs = this.#clock.monotonicMs();
    return false;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isDue = false;
  }

  #waitFor(what: "answers" | "requests"): void {
    if (this.#timer && this.#awaits === what) return;
    this.#timer?.cancel();
    this.#awaits = what;
    const batchMs = this.#clock.monotonicMs() - this.#leftMs;
    const returnMs = Math.min(Math.max(batchMs / 2, RETURN_MIN_MS), RETURN_MAX_MS);
    this.#timer = this.#clock.schedule(what === "answers" ? ANSWERS_MS : returnMs, () => {
      this.#isDue = true;
      this.#onDue();
    });
  }

  /** Records whether the delay of the current batch was useful. */
  #recordOutcome(): void {
    if (this.#isDue) {
      this.#undelayed = Math.min(UNDELAYED_FACTOR ** ++this.#failures, UNDELAYED_MAX);
    } else if (this.#undelayed > 0) this.#undelayed--;
    else if (this.#timer) this.#failures = Math.max(0, this.#failures - 1);
  }
}
