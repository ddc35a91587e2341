/**
 * Tells reads from the disk and reads from the kernel's cache apart, by their duration. The latter
 * are cheaper than a hand-over to another thread.
 *
 *     fast ──blocking reads take too long──▶ slow ──many fetches or look-ups──▶ fast, on probation
 *
 * A probation blocks on purpose, so there is none while the fetches are known to reach the device.
 */
import type { Backend } from "./backend.ts";
import type { StoreLimits } from "./store-limits.ts";

/** A read from the kernel's cache takes less than this. */
const FAST_MS = 0.06;
const FAST_MS_PER_BYTE = 0.5e-6;
/** One read counts at most this much, because the process may have been paused. */
const COUNTED_MS_MAX = 1;
/** The share of `blockedMsMax` that still counts after a slow period. */
const PROBATION_SHARE = 1 / 2;
/** Look-ups also end a slow period, so that a store whose caches have filled makes no dry runs. */
const LOOK_UPS_PER_FETCH = 32;

export class DiskSpeed {
  readonly #limits: StoreLimits;
  readonly #backend: Pick<Backend, "deviceReads">;
  #deviceReads: number | undefined;
  /** The time by which recent reads have exceeded fast ones. */
  #blockedMs = 0;
  #fetchesLeft = 0;
  /** Number of fetches in this slow period. */
  #fetches = 0;

  constructor(limits: StoreLimits, backend: Pick<Backend, "deviceReads">) {
    this.#backend = backend;
    this.#limits = limits;
  }

  get isSlow(): boolean {
    return this.#fetchesLeft > 0;
  }

  recordBlockingRead(ms: number, bytes: number): void {
    if (this.isSlow) return;
    const { blockedMsMax } = this.#limits;
    const excessMs = Math.min(ms - FAST_MS - bytes * FAST_MS_PER_BYTE, COUNTED_MS_MAX);
    this.#blockedMs = Math.max(0, this.#blockedMs + excessMs);
    if (this.#blockedMs < blockedMsMax) return;
    this.#blockedMs = PROBATION_SHARE * blockedMsMax;
    // A busy processor makes cached reads slow, too.
    const { deviceReads } = this.#backend;
    if (deviceReads !== undefined && deviceReads === this.#deviceReads) return;
    this.#beginSlowPeriod(deviceReads);
  }

  recordFetch(): void {
    this.#fetches++;
    this.#countDown(1);
  }

  recordLookUp(): void {
    this.#countDown(1 / LOOK_UPS_PER_FETCH);
  }

  #countDown(fetches: number): void {
    if (!this.isSlow) return;
    this.#fetchesLeft -= fetches;
    if (this.#fetchesLeft > 0 || 2 * this.#fetches < this.#limits.slowFetches) return;
    // The kernel counts sectors, and a page has several. So a few fetches from the device are enough.
    const { deviceReads = 0 } = this.#backend;
    if (deviceReads - (this.#deviceReads ?? 0) >= this.#fetches) this.#beginSlowPeriod(deviceReads);
  }

  #beginSlowPeriod(deviceReads: number | undefined): void {
    this.#deviceReads = deviceReads;
    this.#fetchesLeft = this.#limits.slowFetches;
    this.#fetches = 0;
  }
}
