/**
 * The order of the faults. Each fault occurs once before any fault is repeated, so that a short run
 * contains all of them.
 */
import { type Random, randomBelow } from "@sagong/base";
import { shuffle } from "./choices.ts";
import type { ChaosFault } from "./fault.ts";

/** Percentage of faults that strike together with a second one. */
const COMPANY_PERCENT = 25;

export class Deck {
  readonly #random: Random;
  readonly #faults: readonly ChaosFault[];
  #left: ChaosFault[] = [];
  #rounds = 0;

  constructor(random: Random, faults: readonly ChaosFault[]) {
    if (faults.length === 0) throw new Error("Cannot choose a fault: there is none to choose from");
    this.#random = random;
    this.#faults = faults;
  }

  /** The number of complete rounds. Every fault has been drawn at least this often. */
  get rounds(): number {
    return this.#left.length === 0 ? this.#rounds : this.#rounds - 1;
  }

  /** Draws one fault, or two that strike at the same time. */
  draw(): readonly ChaosFault[] {
    if (this.#left.length === 0) {
      this.#left = shuffle(this.#random, this.#faults);
      this.#rounds++;
    }
    const hasCompany =
      randomBelow(this.#random, 100) < COMPANY_PERCENT &&
      this.#left.slice(0, 2).every(({ isAlone }) => isAlone !== true);
    return this.#left.splice(0, hasCompany ? 2 : 1);
  }
}
