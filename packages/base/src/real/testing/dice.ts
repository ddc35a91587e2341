import { type Random, randomBelow, seededRandom } from "@sagong/base";

/** Random choices from a seed. */
export class RandomPicker {
  protected readonly random: Random;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  /** A number from 0 to `limit` - 1. */
  below(limit: number): number {
    return randomBelow(this.random, limit);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T; // Lists have at least one item.
  }
}
