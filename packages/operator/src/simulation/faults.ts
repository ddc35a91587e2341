/** Chooses the faults for one simulated run from its seed, and records what happened. */
import { type Clock, type Random, randomBelow } from "@sagong/base";

export interface FaultOptions {
  readonly clock: Clock;
  readonly random: Random;
}

export type Fault = "conflict" | "loss" | "crash";

/**
 * Fault probabilities in percent. Each run picks one rate per fault. Low rates matter too: every
 * restart repairs something, so runs with many faults can hide bugs.
 */
const RATES: readonly number[] = [0, 5, 30];

/** Maximum number of lines in the record. Older ones are dropped. */
const MAX_LINES = 40;

export class Faults {
  readonly #options: FaultOptions;
  readonly #lines: string[] = [];
  readonly #rates: Readonly<Record<Fault, number>>;
  isActive = false;

  constructor(options: FaultOptions) {
    this.#options = options;
    const rate = (): number => RATES[randomBelow(options.random, RATES.length)] ?? 0;
    this.#rates = { conflict: rate(), loss: rate(), crash: rate() };
  }

  /** Whether a fault happens now. */
  shouldInject(fault: Fault): boolean {
    return this.isActive && randomBelow(this.#options.random, 100) < this.#rates[fault];
  }

  /** Returns a random delay, or 0 if faults are turned off. */
  delayMs(limitMs: number): number {
    return this.isActive ? randomBelow(this.#options.random, limitMs) : 0;
  }

  log(text: string): void {
    const seconds = (this.#options.clock.monotonicMs() / 1_000).toFixed(3);
    this.#lines.push(`${seconds} s ${text}`);
    if (this.#lines.length > MAX_LINES) this.#lines.shift();
  }

  /** The latest events, one per line. */
  get record(): readonly string[] {
    return this.#lines;
  }
}
