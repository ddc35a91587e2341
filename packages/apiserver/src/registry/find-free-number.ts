/**
 * Finds a free number in a range. Random numbers from the upper part of the range are preferred, so
 * that low numbers remain for users who request a specific one (k8s.io/kubernetes ipallocator and
 * portallocator, calculateRangeOffset).
 */
import { lastHostOffset, type PortRange, serviceIpAt } from "@sagong/api";
import type { IpRange } from "@sagong/api/meta";
import { type Random, randomBelow } from "@sagong/base";

export interface NumberRange {
  readonly count: number;
  /**
   * The size of the range's lower part, which is kept free for users who request a specific number.
   */
  readonly reserved: number;
  /** Converts a zero-based index to its value. */
  readonly textOf: (index: number) => string;
}

export interface FreeNumberSearch {
  readonly random: Random;
  /** Returns false if the value is already taken. */
  readonly take: (value: string) => Promise<boolean>;
  /** All taken values of the range. Called only after several random attempts have failed. */
  readonly taken: () => Promise<readonly string[]>;
}

/**
 * Maximum number of addresses to use. Only the start of a larger range is used, because no cluster
 * has that many services.
 */
const MAX_COUNT = 2 ** 20;
const TRIES = 16;

export function ipNumbers(range: IpRange): NumberRange {
  const last = lastHostOffset(range);
  const count = last < MAX_COUNT ? Number(last) : MAX_COUNT;
  const reserved = reservedCount(count + 2, { part: 16, most: 256 });
  return { count, reserved, textOf: (index) => serviceIpAt(range, index + 1) };
}

export function portNumbers({ first, last }: PortRange): NumberRange {
  const count = last - first + 1;
  const reserved = reservedCount(count, { part: 32, most: 128 });
  return { count, reserved, textOf: (index) => String(first + index) };
}

const LEAST_RESERVED = 16;

function reservedCount(
  size: number,
  { part, most }: { readonly part: number; readonly most: number },
): number {
  if (size <= LEAST_RESERVED) return 0;
  return Math.min(Math.max(Math.floor(size / part), LEAST_RESERVED), most);
}

/** Undefined if all numbers are taken. */
export async function findFreeNumber(
  { count, reserved, textOf }: NumberRange,
  { random, take, taken }: FreeNumberSearch,
): Promise<string | undefined> {
  const open = count - reserved;
  for (let i = 0; open > 0 && i < TRIES; i++) {
    const value = textOf(reserved + randomBelow(random, open));
    if (await take(value)) return value;
  }
  const known = new Set(await taken());
  for (let i = 0; i < count; i++) {
    const value = textOf((reserved + i) % count);
    if (!known.has(value) && (await take(value))) return value;
  }
  return undefined;
}
