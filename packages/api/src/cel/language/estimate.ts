/**
 * Estimates an expression's maximum cost from its text and the maximum sizes of its variables
 * (cel-go, checker/cost.go). Nested loops over large lists are then reported when the policy is
 * written, instead of when it runs.
 */
import type { Call, Expr, FoldExpr, Select } from "./ast.ts";
import type { CheckedExpression } from "./checker.ts";
import type { Environment, Shape } from "./environment.ts";
import type { Extent } from "./functions.ts";
import { STEP_COSTS } from "./plan.ts";
import { unwrapOptionalType, type CelType } from "./types.ts";
import { isList, type Value } from "./values.ts";

/** Upper bound of all costs: the range of 64 bits. */
export const MAX_COST: number = 2 ** 64;

/** Facts about a value before the expression runs. */
interface StaticFacts {
  /** Maximum size. Undefined if only the type is known. */
  readonly size?: number | undefined;
  readonly least?: number | undefined;
  readonly amount?: number | undefined;
  readonly shape?: Shape | undefined;
  /** Facts about the items of a list, or about the values of a map. */
  readonly items?: StaticFacts | undefined;
  readonly keys?: StaticFacts | undefined;
}

interface Estimate {
  readonly cost: number;
  readonly known: StaticFacts;
}

const NOTHING: StaticFacts = {};
const SCALARS = new Set(["bool", "double", "duration", "int", "opaque", "timestamp", "uint"]);

export interface EstimateOptions {
  /** The assumed size of values that neither a schema nor the text limits. Default: no limit. */
  readonly unknownSize?: number | undefined;
  /**
   * The shape assumed for items of computed lists, such as the result of `split()`. In schema
   * validation rules, Kubernetes assumes the shape of the value that the rule validates.
   */
  readonly computed?: Shape | undefined;
}

/** Estimates the maximum cost. */
export function estimateCost(
  checked: CheckedExpression,
  environment: Environment,
  options: EstimateOptions = {},
): number {
  return new Estimator(checked, environment, options).estimate(checked.expr, new Map()).cost;
}

type Scope = ReadonlyMap<string, StaticFacts>;

class Estimator {
  readonly #checked: CheckedExpression;
  readonly #environment: Environment;
  readonly #unknownSize: number;
  readonly #computed: Shape | undefined;

  constructor(
    checked: CheckedExpression,
    environment: Environment,
    { unknownSize = MAX_COST, computed }: EstimateOptions,
  ) {
    this.#checked = checked;
    this.#environment = environment;
    this.#unknownSize = unknownSize;
    this.#computed = computed;
  }

  estimate(expr: Expr, scope: Scope): Estimate {
    const { cost, known } = this.#estimate(expr, scope);
    return { cost: Math.min(cost, MAX_COST), known };
  }

  #estimate(expr: Expr, scope: Scope): Estimate {
    const reference = this.#checked.references.get(expr);
    if (reference?.kind === "variable") {
      const { shape } = this.#environment.variables.get(reference.name) ?? {};
      return { cost: STEP_COSTS.read, known: scope.get(reference.name) ?? { shape } };
    }
    switch (expr.kind) {
      case "literal":
        return { cost: 0, known: literalFacts(expr.value) };
      case "ident": // A type, as in `type(self.port) == int`. Comparing it costs nothing.
        return { cost: STEP_COSTS.read, known: { size: 0 } };
      case "select":
        return this.#estimateSelect(expr, scope);
      case "list": {
        const parts = expr.items.map(({ value }) => this.estimate(value, scope));
        const size = expr.items.length;
        const items = this.#upperBounds(
          parts,
          expr.items.map(({ value }) => value),
        );
        return { cost: totalCost(parts) + STEP_COSTS.list, known: { size, least: size, items } };
      }
      case "map": {
        const keys = expr.entries.map(({ key }) => this.estimate(key, scope));
        const values = expr.entries.map(({ value }) => this.estimate(value, scope));
        const size = expr.entries.length;
        const known = {
          size,
          least: size,
          keys: this.#upperBounds(
            keys,
            expr.entries.map(({ key }) => key),
          ),
          items: this.#upperBounds(
            values,
            expr.entries.map(({ value }) => value),
          ),
        };
        return { cost: totalCost(keys) + totalCost(values) + STEP_COSTS.map, known };
      }
      case "struct": {
        const parts = expr.fields.map(({ value }) => this.estimate(value, scope));
        return { cost: totalCost(parts) + STEP_COSTS.struct, known: NOTHING };
      }
      case "call":
        return this.#estimateCall(expr, scope);
      case "fold":
        return this.#estimateFold(expr, scope);
    }
  }

  #estimateSelect({ operand, field, isTest }: Select, scope: Scope): Estimate {
    const whole = this.estimate(operand, scope);
    if (isTest) return { cost: whole.cost, known: NOTHING };
    return { cost: whole.cost + STEP_COSTS.read, known: this.#fieldFacts(whole.known, field) };
  }

  #estimateCall(expr: Call, scope: Scope): Estimate {
    const reference = this.#checked.references.get(expr);
    const args = reference?.kind === "function" ? reference.args : expr.args;
    const parts = args.map((arg) => this.estimate(arg, scope));
    const [first, second, third] = parts;
    const cost = totalCost(parts);
    switch (expr.name) {
      case "_&&_":
      case "_||_":
        return { cost, known: NOTHING };
      case "_?_:_": {
        const branches = [second, third].flatMap((part) => part ?? []);
        const known = this.#upperBounds(branches, args.slice(1)) ?? NOTHING;
        const worst = Math.max(...branches.map((branch) => branch.cost));
        return { cost: (first?.cost ?? 0) + worst, known };
      }
      case "_[_]":
      case "_[?_]":
        return { cost: cost + 1, known: this.#itemFacts(first?.known ?? NOTHING) };
      case "_?._": {
        const [, field] = args;
        const name =
          field?.kind === "literal" && typeof field.value === "string" ? field.value : "";
        return { cost: cost + 1, known: this.#fieldFacts(first?.known ?? NOTHING, name) };
      }
      case "dyn":
      case "value":
      case "orValue":
        return { cost: cost + 1, known: first?.known ?? NOTHING };
      default:
    }
    const extents = parts.map(({ known }, i) => this.#extent(known, args[i]));
    const overloads = reference?.kind === "function" ? reference.overloads : [];
    const costs = overloads.map((overload) => capCost(overload.estimate(...extents)));
    const sizes = overloads.flatMap(({ size }) => (size ? [capCost(size(...extents))] : []));
    const known = {
      size: sizes.length === 0 ? undefined : Math.max(...sizes),
      // A concatenation contains the items of its parts.
      items:
        expr.name === "_+_"
          ? this.#upperBounds(
              parts.map(({ known: { items } }) => ({ cost: 0, known: items ?? NOTHING })),
              [],
            )
          : undefined,
    };
    return { cost: cost + Math.max(0, ...costs), known };
  }

  #estimateFold(expr: FoldExpr, scope: Scope): Estimate {
    const range = this.estimate(expr.range, scope);
    const start = this.estimate(expr.start, scope);
    const around = new Map([...scope, [expr.grown, start.known]]);
    const isBinding = expr.condition.kind === "literal" && expr.condition.value === false;
    const result = this.estimate(expr.result, around);
    if (isBinding) return { cost: range.cost + start.cost + result.cost, known: result.known };
    const ofList = this.#checked.types.get(expr.range)?.kind === "list";
    const [keys, items] = [this.#keyFacts(range.known), this.#itemFacts(range.known)];
    const inside = new Map([
      ...around,
      [expr.variable, ofList && expr.second === undefined ? items : keys],
    ]);
    if (expr.second !== undefined) inside.set(expr.second, items);
    const condition = this.estimate(expr.condition, inside);
    const step = this.estimate(expr.step, inside);
    const { size } = this.#extent(range.known, expr.range);
    const cost = range.cost + start.cost + result.cost + size * (condition.cost + step.cost);
    const gathers = expr.start.kind === "list" || expr.start.kind === "map";
    return { cost, known: gathers ? { size, items: step.known.items } : start.known };
  }

  #extent(known: StaticFacts, expr: Expr | undefined): Extent {
    const type = expr && this.#checked.types.get(expr);
    const size = this.#size(known, type);
    const inner = type?.kind === "list" ? type.params[0] : undefined;
    const hasText = inner?.kind === "string" || inner?.kind === "bytes" || inner?.kind === "dyn";
    return {
      size,
      least: known.least ?? 0,
      amount: known.amount ?? MAX_COST,
      total: hasText ? Math.min(MAX_COST, size * this.#size(this.#itemFacts(known), inner)) : size,
    };
  }

  #fieldFacts({ shape, items }: StaticFacts, name: string): StaticFacts {
    return this.#part(shape, shape?.field(name) ?? shape?.items, items);
  }

  #itemFacts({ shape, items }: StaticFacts): StaticFacts {
    return this.#part(shape, shape?.items, items);
  }

  #keyFacts({ shape, keys }: StaticFacts): StaticFacts {
    return this.#part(shape, shape?.keys, keys);
  }

  #part(
    whole: Shape | undefined,
    declared: Shape | undefined,
    known: StaticFacts = NOTHING,
  ): StaticFacts {
    if (declared) return { shape: declared };
    const computed = whole ? undefined : this.#computed;
    const size = known.size ?? known.shape?.maxSize ?? Infinity;
    return computed && computed.maxSize < size ? { shape: computed } : known;
  }

  #size({ size, shape }: StaticFacts, type: CelType | undefined): number {
    if (size !== undefined) return size;
    if (shape) return shape.maxSize;
    const inside = type && (unwrapOptionalType(type) ?? type);
    return inside && SCALARS.has(inside.kind) ? 1 : this.#unknownSize;
  }

  /** Returns upper bounds that cover all of the possible values. */
  #upperBounds(parts: readonly Estimate[], exprs: readonly Expr[]): StaticFacts | undefined {
    const [first, ...others] = parts;
    if (!first) return undefined;
    if (others.length === 0) return first.known;
    const sizes = parts.map(({ known }, i) => {
      const expr = exprs[i];
      return expr ? this.#extent(known, expr).size : (known.size ?? known.shape?.maxSize);
    });
    const items = parts.flatMap(({ known }) => known.items ?? []);
    return {
      size: sizes.includes(undefined) ? undefined : Math.max(...sizes.map((size) => size ?? 0)),
      items:
        items.length === 0
          ? undefined
          : this.#upperBounds(
              items.map((known) => ({ cost: 0, known })),
              [],
            ),
    };
  }
}

function totalCost(parts: readonly Estimate[]): number {
  return parts.reduce((sum, { cost }) => sum + cost, 0);
}

function capCost(cost: number): number {
  return Math.min(cost, MAX_COST);
}

function literalFacts(value: Value): StaticFacts {
  const isSized = typeof value === "string" || value instanceof Uint8Array || isList(value);
  const size = isSized ? value.length : 1;
  return { size, least: size, amount: typeof value === "bigint" ? Number(value) : 0 };
}
