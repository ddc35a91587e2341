/** Random choices of simulated clients and faults. */
import { assert, type Random, randomBelow, randomFraction } from "@sagong/base";

/** A uniformly distributed integer from `min` to `max`, both included. */
export function randomBetween(
  random: Random,
  [min, max]: readonly [min: number, max: number],
): number {
  return min + randomBelow(random, max - min + 1);
}

export function randomChance(random: Random, share: number): boolean {
  return randomFraction(random) < share;
}

export function oneOf<T>(random: Random, choices: readonly [T, ...T[]] | readonly T[]): T {
  assert(choices.length > 0, "there is something to choose from");
  return choices[randomBelow(random, choices.length)] as T; // In range by the choice of the index.
}

/** Selects a name with a probability proportional to its weight. Weights must be >= 0 and not all 0. */
export function pickWeighted<Name extends string>(
  random: Random,
  weights: Readonly<Record<Name, number>>,
): Name {
  let sum = 0;
  for (const name in weights) sum += weights[name];
  assert(sum > 0, "at least one weight is above 0");
  let at = randomFraction(random) * sum;
  let last: Name | undefined;
  for (const name in weights) {
    const weight = weights[name];
    if (at < weight) return name;
    at -= weight;
    if (weight > 0) last = name;
  }
  // Only reached because of rounding. There is a last name, because the sum is above 0.
  return last as Name;
}

/**
 * A random pause between independent events: exponentially distributed with this mean, and limited
 * to eight times the mean.
 */
export function randomPauseMs(random: Random, meanMs: number): number {
  return Math.min(8, -Math.log(1 - randomFraction(random))) * meanMs;
}

/** All `items` in a random order (Fisher and Yates). */
export function shuffle<T>(random: Random, items: readonly T[]): T[] {
  const result = [...items];
  for (let i = result.length - 1; i > 0; i--) {
    const j = randomBelow(random, i + 1);
    [result[i], result[j]] = [result[j] as T, result[i] as T]; // Both indexes are in range.
  }
  return result;
}
