/**
 * Turns a checked expression into evaluation functions. Each function returns a value or an error,
 * and adds its cost to the run (cel-go, interpreter/planner.go and runtimecost.go).
 */
import type {
  Call,
  Expr,
  FoldExpr,
  ListItem,
  Literal,
  MapExpr,
  Select,
  StructExpr,
} from "./ast.ts";
import type { CheckedExpression } from "./checker.ts";
import type { TypeProvider } from "./environment.ts";
import { planCall } from "./plan-call.ts";
import { fieldOf, hasField, itemAt } from "./access.ts";
import { GROWN } from "./macros.ts";
import type { Step } from "./run.ts";
import {
  CelError,
  isList,
  keyOf,
  MapValue,
  NO_OVERLOAD,
  Optional,
  PlainMap,
  type Value,
} from "./values.ts";

/** Costs of the steps that are not function calls (cel-go, common/cost.go). */
export const STEP_COSTS = { read: 1, list: 10, map: 30, struct: 40 } as const;

export function plan(checked: CheckedExpression, types: TypeProvider): Step {
  return new Planner(checked, types).plan(checked.expr, new Map());
}

/** For each variable of the enclosing folds, its index in `Run.slots`. */
type Slots = ReadonlyMap<string, number>;

class Planner {
  readonly #references: CheckedExpression["references"];
  readonly #types: TypeProvider;
  #slots = 0;

  constructor({ references }: CheckedExpression, types: TypeProvider) {
    this.#references = references;
    this.#types = types;
  }

  plan(expr: Expr, slots: Slots): Step {
    const reference = this.#references.get(expr);
    if (reference?.kind === "constant") return constant(reference.value);
    if (reference?.kind === "variable")
      return planVariable(reference.name, slots.get(reference.name));
    switch (expr.kind) {
      case "literal":
        return literal(expr);
      case "ident":
        return constant(new CelError(`no such attribute(s): ${expr.name}`));
      case "select":
        return this.#planSelect(expr, slots);
      case "call":
        return this.#planCall(expr, slots);
      case "list":
        return this.#planList(expr.items, slots);
      case "map":
        return this.#planMap(expr, slots);
      case "struct":
        return this.#planStruct(expr, slots);
      case "fold":
        return this.#planFold(expr, slots);
    }
  }

  #planSelect({ operand, field, isTest }: Select, slots: Slots): Step {
    const whole = this.plan(operand, slots);
    if (isTest) return (run) => hasField(whole(run), field);
    return (run) => {
      const value = whole(run);
      run.spend(STEP_COSTS.read);
      return fieldOf(value, field);
    };
  }

  #planCall(expr: Call, slots: Slots): Step {
    const reference = this.#references.get(expr);
    const args = reference?.kind === "function" ? reference.args : expr.args;
    const steps = args.map((arg) => this.plan(arg, slots));
    const [first = NOTHING, second = NOTHING, third = NOTHING] = steps;
    switch (expr.name) {
      case "_&&_":
        return planLogicalOperator(first, second, false);
      case "_||_":
        return planLogicalOperator(first, second, true);
      case "_?:_":
      case "_?_:_":
        return planConditional(first, second, third);
      case "@not_strictly_false":
        return (run) => {
          const value = first(run);
          run.spend(1);
          return value !== false;
        };
      case "_[_]":
        return planBinaryStep(first, second, itemAt);
      case "_?._":
      case "_[?_]":
        return planBinaryStep(first, second, optionalItem);
      default:
    }
    if ((expr.name === "or" || expr.name === "orValue") && expr.target && steps.length === 2)
      return planOptionalOr(first, second, expr.name === "orValue");
    // Only the fold can see its accumulator, so the list can grow in place.
    const [grown, added] = args;
    const isGrowth = grown?.kind === "ident" && grown.name === GROWN && added?.kind === "list";
    if (expr.name === "_+_" && isGrowth) return planBinaryStep(first, second, appendToAccumulator);
    return planCall(expr.name, reference?.kind === "function" ? reference.overloads : [], steps);
  }

  #planList(items: readonly ListItem[], slots: Slots): Step {
    const steps = items.map(({ value }) => this.plan(value, slots));
    return (run) => {
      const values: Value[] = [];
      for (const [i, step] of steps.entries()) {
        const value = step(run);
        if (value instanceof CelError) return value;
        if (!items[i]?.isOptional) values.push(value);
        else if (!(value instanceof Optional)) return notOptionalError("list element", "", value);
        else if (value.value !== undefined) values.push(value.value);
      }
      run.spend(STEP_COSTS.list);
      return values;
    };
  }

  #planMap({ entries }: MapExpr, slots: Slots): Step {
    const steps = entries.map(({ key, value, isOptional }) => ({
      key: this.plan(key, slots),
      value: this.plan(value, slots),
      isOptional,
    }));
    return (run) => {
      const made: (readonly [Value, Value])[] = [];
      for (const step of steps) {
        const key = step.key(run);
        if (key instanceof CelError) return key;
        const value = step.value(run);
        if (value instanceof CelError) return value;
        if (!step.isOptional) made.push([key, value]);
        else if (!(value instanceof Optional))
          return notOptionalError("entry", ` '${String(keyOf(key))}'`, value);
        else if (value.value !== undefined) made.push([key, value.value]);
      }
      run.spend(STEP_COSTS.map);
      return PlainMap.of(made);
    };
  }

  #planStruct(expr: StructExpr, slots: Slots): Step {
    const reference = this.#references.get(expr);
    if (reference?.kind !== "struct") return constant(new CelError(`unknown type: ${expr.type}`));
    const steps = expr.fields.map(({ value }) => this.plan(value, slots));
    return (run) => {
      const made = new Map<string, Value>();
      for (const [i, { name, isOptional }] of expr.fields.entries()) {
        const value = steps[i]?.(run) ?? null;
        if (value instanceof CelError) return value;
        if (!isOptional) made.set(name, value);
        else if (!(value instanceof Optional))
          return notOptionalError("entry", ` '${name}'`, value);
        else if (value.value !== undefined) made.set(name, value.value);
      }
      run.spend(STEP_COSTS.struct);
      return this.#types.create(reference.name, made);
    };
  }

  #planFold(expr: FoldExpr, outside: Slots): Step {
    const [first, second, grown] = [this.#slots, this.#slots + 1, this.#slots + 2];
    this.#slots += 3;
    const around = new Map([...outside, [expr.grown, grown]]);
    const inside = new Map([...around, [expr.variable, first]]);
    if (expr.second !== undefined) inside.set(expr.second, second);
    const [range, start] = [this.plan(expr.range, outside), this.plan(expr.start, outside)];
    const [condition, step] = [this.plan(expr.condition, inside), this.plan(expr.step, inside)];
    const result = this.plan(expr.result, around);
    const areTwo = expr.second !== undefined;
    return (run) => {
      const whole = range(run);
      if (whole instanceof CelError) return whole;
      if (!isList(whole) && !(whole instanceof MapValue)) return NO_OVERLOAD;
      const { slots } = run;
      slots[grown] = start(run);
      /** Runs one iteration. Returns false if the loop must end. */
      const visit = (one: Value, other: Value): boolean => {
        slots[first] = one;
        slots[second] = other;
        if (condition(run) !== true) return false;
        slots[grown] = step(run);
        return true;
      };
      if (isList(whole)) walkList(whole, areTwo, visit);
      else walkMap(whole, visit);
      return result(run);
    };
  }
}

const NOTHING: Step = () => NO_OVERLOAD;

function constant(value: Value): Step {
  return () => value;
}

function literal({ value }: Literal): Step {
  return constant(value);
}

function planVariable(name: string, slot: number | undefined): Step {
  if (slot !== undefined) {
    return (run) => {
      run.spend(STEP_COSTS.read);
      return run.slots[slot] ?? null;
    };
  }
  return (run) => {
    run.spend(STEP_COSTS.read);
    return run.inputs[name] ?? (name in run.inputs ? null : noAttributeError(name));
  };
}

function noAttributeError(name: string): CelError {
  return new CelError(`no such attribute(s): ${name}`);
}

function notOptionalError(what: string, name: string, value: Value): CelError {
  const shown = typeof value === "object" ? "" : ` ${String(value)}`;
  return new CelError(`cannot initialize optional ${what}${name} from non-optional value${shown}`);
}

/**
 * Evaluates `&&` and `||`. If either side equals `decisive`, the result is `decisive`, even if the
 * other side is an error.
 */
function planLogicalOperator(left: Step, right: Step, decisive: boolean): Step {
  return (run) => {
    const a = left(run);
    if (a === decisive) return a;
    const b = right(run);
    if (b === decisive) return b;
    if (typeof a === "boolean" && typeof b === "boolean") return !decisive;
    return a instanceof CelError ? a : b instanceof CelError ? b : NO_OVERLOAD;
  };
}

/** `a.or(b)` and `a.orValue(b)`: `b` is only evaluated if `a` has no value. */
function planOptionalOr(left: Step, right: Step, isUnwrapped: boolean): Step {
  return (run) => {
    const a = left(run);
    if (!(a instanceof Optional)) return a instanceof CelError ? a : NO_OVERLOAD;
    run.spend(1);
    if (a.value === undefined) return right(run);
    return isUnwrapped ? a.value : a;
  };
}

function planConditional(condition: Step, yes: Step, no: Step): Step {
  return (run) => {
    const is = condition(run);
    if (typeof is === "boolean") return is ? yes(run) : no(run);
    return is instanceof CelError ? is : NO_OVERLOAD;
  };
}

function planBinaryStep(first: Step, second: Step, give: (a: Value, b: Value) => Value): Step {
  return (run) => {
    const a = first(run);
    if (a instanceof CelError) return a;
    const b = second(run);
    if (b instanceof CelError) return b;
    run.spend(1);
    return give(a, b);
  };
}

function optionalItem(whole: Value, key: Value): Value {
  if (whole instanceof Optional && whole.value === undefined) return whole;
  const inside = whole instanceof Optional ? (whole.value ?? null) : whole;
  return itemAt(inside, key, { isOptional: true });
}

function appendToAccumulator(grown: Value, added: Value): Value {
  if (!isList(grown) || !isList(added)) return NO_OVERLOAD;
  (grown as Value[]).push(...added);
  return grown;
}

type Visit = (one: Value, other: Value) => boolean;

function walkList(list: readonly Value[], areTwo: boolean, visit: Visit): void {
  for (const [i, item] of list.entries())
    if (!(areTwo ? visit(BigInt(i), item) : visit(item, null))) return;
}

function walkMap(map: MapValue, visit: Visit): void {
  for (const key of map.keys()) if (!visit(key, map.get(key) ?? null)) return;
}
