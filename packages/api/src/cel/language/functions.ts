/** Functions for expressions: parameters, result, and the cost of a call. */
import { type CelType, parseType, splitTypes } from "./types.ts";
import type { Value } from "./values.ts";

export interface Overload {
  readonly name: string;
  /** True for a method, called as `value.name()`. The value is the first parameter. */
  readonly isMember: boolean;
  readonly params: readonly CelType[];
  readonly result: CelType;
  readonly call: (...args: readonly Value[]) => Value;
  readonly cost: Cost;
  /** Computes the cost from maximum sizes, before the expression runs. */
  readonly estimate: Cost;
  /** Maximum size of the result. Undefined if the result's type or schema determines it. */
  readonly size: Cost | undefined;
}

/**
 * Computes a cost or size from the argument sizes. The result must not shrink when an argument
 * grows, because a call's maximum cost is computed from the maximum sizes.
 */
export type Cost = (...args: readonly Extent[]) => number;

/** The actual or the maximum size of a value. */
export interface Extent {
  /**
   * The number of characters in a string, or of entries in a list or map. Other values have size 1.
   */
  readonly size: number;
  /** Smallest possible size. */
  readonly least: number;
  /** Size including the characters of all strings inside. */
  readonly total: number;
  /** The value itself, for whole numbers. */
  readonly amount: number;
}

export interface Costs {
  readonly cost?: Cost;
  /**
   * Default: `cost`. Kubernetes has no estimate for some functions, so its estimate never rejects
   * them.
   */
  readonly estimate?: Cost;
  readonly size?: Cost;
}

/** Cost per character for reading a string (cel-go, common/cost.go). */
const TRAVERSAL = 0.1;

export function traversalCost(size: number): number {
  return Math.ceil(size * TRAVERSAL);
}

/**
 * Costs for functions that read their first argument once and whose result is no larger than that
 * argument.
 */
export const READS_FIRST: Costs = {
  cost: (first = NO_EXTENT) => traversalCost(first.size),
  size: (first = NO_EXTENT) => first.size,
};

export const NO_EXTENT: Extent = { size: 0, least: 0, total: 0, amount: 0 };

export const ONE: Cost = () => 1;

type Handler = (...args: never[]) => Value;

/** Declares a function, for example `size(string): int`. The name may have a namespace: `math.abs(int): int`. */
export function declareFunction(signature: string, call: Handler, costs: Costs = {}): Overload {
  const [name, params, result] = split(signature);
  return createOverload({ name, isMember: false, params, result }, call, costs);
}

/** Declares a method, for example `string.size(): int`. */
export function declareMethod(signature: string, call: Handler, costs: Costs = {}): Overload {
  const [path, params, result] = split(signature);
  const dot = path.lastIndexOf(".");
  const all = [parseType(path.slice(0, dot)), ...params];
  return createOverload(
    { name: path.slice(dot + 1), isMember: true, params: all, result },
    call,
    costs,
  );
}

function createOverload(
  declared: Pick<Overload, "isMember" | "name" | "params" | "result">,
  call: Handler,
  { cost = ONE, estimate = cost, size }: Costs,
): Overload {
  // The handler is only called with values of the declared types.
  return { ...declared, call: call as Overload["call"], cost, estimate, size };
}

function split(signature: string): readonly [string, readonly CelType[], CelType] {
  const [, name = "", params = "", result = ""] = /^([^(]+)\((.*)\): (.+)$/.exec(signature) ?? [];
  return [name, splitTypes(params).map(parseType), parseType(result)];
}
