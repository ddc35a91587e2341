/**
 * Decides when to restart a component that has ended, and what to tell the user. The first restart
 * comes after 0.5 s, and the delay doubles up to 10 s. There is no restart while an obstacle exists
 * that a restart cannot solve, such as a full disk. Repeated messages are printed only once.
 */
import { Backoff, type BackoffPolicy, type Clock, type Timer } from "@sagong/base";

export interface RestartBackoffOptions {
  /** Name of the component. */
  readonly name: string;
  readonly clock: Clock;
  /** Prints one sentence about the component for the user. */
  readonly report: (message: string) => void;
  readonly start: () => void;
  /**
   * Returns why a restart is pointless now, phrased as the end of a sentence. Returns undefined if
   * there is no obstacle.
   */
  readonly obstacle?: ((part: string) => string | undefined) | undefined;
}

/** A component that ran for this long counts as stable, and its restart backoff is reset. */
const STABLE_MS = 30_000;
const RESTART: BackoffPolicy = { firstMs: 500, maxMs: 10_000 };
/** Interval for checking whether an obstacle is gone. The checks are cheap. */
const OBSTACLE_POLL_MS = 2_000;
/** Timestamps in log lines. They are ignored when messages are compared. */
const LOG_TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;

export class RestartBackoff {
  readonly #options: RestartBackoffOptions;
  #startedAtMs = 0;
  readonly #backoff = new Backoff(RESTART);
  #timer: Timer | undefined;
  /** The last message, to avoid repeating it. */
  #reported = "";
  #isSilent = false;
  #isWaiting = false;

  constructor(options: RestartBackoffOptions) {
    this.#options = options;
  }

  onStarted(): void {
    this.#startedAtMs = this.#options.clock.monotonicMs();
  }

  /**
   * Handles the component's exit. `how` is a sentence without its full stop. `details` are printed
   * on separate lines.
   */
  onExit(how: string, details = ""): void {
    const { name, clock, obstacle } = this.#options;
    const ranMs = clock.monotonicMs() - this.#startedAtMs;
    if (ranMs >= STABLE_MS) {
      this.#reported = "";
      this.#backoff.reset();
    }
    const delayMs = this.#backoff.nextMs();
    const why = obstacle?.(name);
    const next =
      why === undefined
        ? `restarting it in ${delayMs / 1000} s`
        : `restarting it as soon as this is resolved: ${why}`;
    this.#isSilent = !this.#reportOnce(`${how}; ${next}${details}`);
    this.#isWaiting = why !== undefined;
    this.#scheduleStart(delayMs);
  }

  cancel(): void {
    this.#timer?.cancel();
  }

  #scheduleStart(ms: number): void {
    this.#timer = this.#options.clock.schedule(ms, () => this.#start());
  }

  #start(): void {
    const { name, report, start, obstacle } = this.#options;
    const why = obstacle?.(name);
    if (why !== undefined) {
      if (!this.#isWaiting) report(`${name} cannot restart yet: ${why}`);
      this.#isWaiting = true;
      return this.#scheduleStart(OBSTACLE_POLL_MS);
    }
    if (!this.#isSilent) report(`${name} restarted`);
    start();
  }

  /** Reports the message, and returns false if it equals the last one. */
  #reportOnce(message: string): boolean {
    const text = message.replaceAll(LOG_TIME, "");
    if (text === this.#reported) return false;
    this.#reported = text;
    this.#options.report(message);
    return true;
  }
}
