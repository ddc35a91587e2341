/**
 * Plans function calls. If the checker could not choose an overload, the run-time values decide.
 */
import { type Extent, ONE, type Overload } from "./functions.ts";
import { resultCost, chargeForItems } from "./nested-cost.ts";
import type { Step } from "./run.ts";
import { isOfType } from "./type-of.ts";
import { CelError, isList, MapValue, NO_OVERLOAD, Optional, type Value } from "./values.ts";

export function planCall(
  name: string,
  overloads: readonly Overload[],
  args: readonly Step[],
): Step {
  const fitting = overloads.filter(({ params }) => params.length === args.length);
  if (fitting.length === 0) return () => new CelError(`no such overload: ${name}`);
  return (run) => {
    const values: Value[] = [];
    for (const arg of args) {
      const value = arg(run);
      if (value instanceof CelError) return value;
      values.push(value);
    }
    const overload = fitting.find((one) => acceptsArguments(one, values));
    if (!overload) return NO_OVERLOAD;
    if (overload.cost === ONE) {
      run.spend(1);
      return overload.call(...values);
    }
    const spent = chargeForItems(run, values);
    const cost = Math.max(spent, overload.cost(...values.map((value) => new ValueExtent(value))));
    run.spend(cost - spent);
    const result = overload.call(...values);
    run.spend(Math.max(0, resultCost(result) - cost));
    return result;
  };
}

function acceptsArguments({ params }: Overload, values: readonly Value[]): boolean {
  for (const [i, type] of params.entries()) if (!isOfType(values[i] ?? null, type)) return false;
  return true;
}

class ValueExtent implements Extent {
  readonly size: number;
  readonly least: number;
  readonly amount: number;
  readonly #value: Value;

  constructor(value: Value) {
    this.size = sizeOf(value);
    this.least = this.size;
    this.amount = typeof value === "bigint" ? Number(value) : 0;
    this.#value = value;
  }

  /** Computed on demand: it needs a walk through the whole value, and few functions use it. */
  get total(): number {
    return totalOf(this.#value);
  }
}

function sizeOf(value: Value): number {
  if (typeof value === "string" || isList(value) || value instanceof Uint8Array)
    return value.length;
  if (value instanceof MapValue) return value.size;
  return value instanceof Optional && value.value !== undefined ? sizeOf(value.value) : 1;
}

function totalOf(value: Value): number {
  if (!isList(value)) return sizeOf(value);
  return value.reduce<number>((total, item) => total + totalOf(item), 0);
}
