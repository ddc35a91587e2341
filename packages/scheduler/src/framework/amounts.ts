/** Amounts of resources as whole numbers. Sums are exact below 2^53. Pure. */
import { parseQuantity } from "@sagong/api/meta";

/**
 * Amounts by resource name: CPU in thousandths, all others in whole units (bytes, pods, devices).
 */
export type Amounts = Readonly<Record<string, number>>;

const NANO_PER_MILLI = 1_000_000n;
const NANO_PER_UNIT = 1_000_000_000n;

/**
 * Parses quantities and rounds them up, like MilliValue() and Value() of resource.Quantity. Invalid
 * quantities count as 0.
 */
export function amountsOf(list: Readonly<Record<string, string>> | undefined): Amounts {
  const amounts: Record<string, number> = {};
  for (const [name, text] of Object.entries(list ?? {})) {
    const nano = parseQuantity(text) ?? 0n;
    const unit = name === "cpu" ? NANO_PER_MILLI : NANO_PER_UNIT;
    amounts[name] = Number(nano / unit + (nano % unit > 0n ? 1n : 0n));
  }
  return amounts;
}

/**
 * Adds amounts. An amount of 0 adds no entry, because a later subtraction could not know whether to
 * remove that entry.
 */
export function addAmounts(left: Amounts, right: Amounts): Amounts {
  const sum: Record<string, number> = { ...left };
  for (const [name, amount] of Object.entries(right)) {
    if (amount !== 0) sum[name] = (sum[name] ?? 0) + amount;
  }
  return sum;
}

/**
 * Subtracts amounts. Names with a result of 0 are removed, so that a node's sums do not keep every
 * name that was ever requested.
 */
export function subtractAmounts(left: Amounts, right: Amounts): Amounts {
  const rest: Record<string, number> = { ...left };
  for (const [name, amount] of Object.entries(right)) {
    const kept = (rest[name] ?? 0) - amount;
    if (kept === 0) delete rest[name];
    else rest[name] = kept;
  }
  return rest;
}

export function maxAmounts(left: Amounts, right: Amounts): Amounts {
  const result: Record<string, number> = { ...left };
  for (const [name, amount] of Object.entries(right)) {
    result[name] = Math.max(result[name] ?? 0, amount);
  }
  return result;
}
