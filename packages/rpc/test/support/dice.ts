/** Seeded random choices, and the seeds that a test runs. */
import { RandomPicker as BasicDice } from "@sagong/base/testing";

export class Dice extends BasicDice {
  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.below(256));
  }

  /** Returns a size that is usually small, and sometimes up to `limit`. */
  size(limit: number): number {
    return this.below([10, 300, 5_000, limit][this.below(4)] ?? limit);
  }
}

/**
 * Runs `test` with `count` fixed seeds, or with SAGONG_FUZZ_SEEDS seeds. Errors name the seed. To
 * run only that seed, set SAGONG_FUZZ_SEED.
 */
export function forSeeds(count: number, test: (dice: Dice, seed: number) => void): void {
  const only = process.env["SAGONG_FUZZ_SEED"];
  const wanted = Number(process.env["SAGONG_FUZZ_SEEDS"] ?? count);
  const seeds =
    only === undefined ? Array.from({ length: wanted }, (_, i) => i + 1) : [Number(only)];
  for (const seed of seeds) {
    try {
      test(new Dice(seed), seed);
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error);
      throw new Error(`With seed ${seed}: ${text}`, { cause: error });
    }
  }
}
