/**
 * Type checker: resolves each name of an expression and finds the type of each part (cel-go,
 * checker/checker.go). It continues after an error, so that all errors are reported together.
 */
import type {
  Call,
  Expr,
  FoldExpr,
  ListItem,
  ListExpr,
  MapExpr,
  Select,
  StructExpr,
} from "./ast.ts";
import type { Environment } from "./environment.ts";
import type { Overload } from "./functions.ts";
import type { SourceError } from "./source-error.ts";
import { mostGeneral, Substitution } from "./substitution.ts";
import {
  BOOL,
  type CelType,
  DYN,
  ERROR,
  unwrapOptionalType,
  INT,
  isDyn,
  listOf,
  mapOf,
  optionalOf,
  typeOfType,
  typeText,
} from "./types.ts";
import { typeOf } from "./type-of.ts";
import { TypeValue, type Value } from "./values.ts";

/** The meaning of a name or call in the text. */
export type Reference =
  | { readonly kind: "variable"; readonly name: string }
  | { readonly kind: "constant"; readonly value: Value }
  /** A call. Lists several overloads if the run-time values decide which one applies. */
  | {
      readonly kind: "function";
      readonly overloads: readonly Overload[];
      readonly args: readonly Expr[];
    }
  | { readonly kind: "struct"; readonly name: string };

export interface CheckedExpression {
  readonly expr: Expr;
  readonly type: CelType;
  readonly types: ReadonlyMap<Expr, CelType>;
  readonly references: ReadonlyMap<Expr, Reference>;
  readonly errors: readonly SourceError[];
}

export function check(expr: Expr, environment: Environment): CheckedExpression {
  const checker = new Checker(environment);
  checker.check(expr);
  const types = new Map(
    [...checker.types].map(([one, type]) => [one, checker.known.resolve(type, true)]),
  );
  const { references, errors } = checker;
  return { expr, type: types.get(expr) ?? ERROR, types, references, errors };
}

type Scope = ReadonlyMap<string, CelType>;

const STRICT_LOGIC = new Set(["_&&_", "_||_"]);

class Checker {
  readonly types = new Map<Expr, CelType>();
  readonly references = new Map<Expr, Reference>();
  readonly errors: SourceError[] = [];
  readonly known = new Substitution();
  readonly #environment: Environment;
  /** Variables of the enclosing folds. */
  #scope: Scope = new Map();

  /**
   * Whether lists may temporarily mix element types, even if the environment forbids mixed lists.
   */
  #isMixed = false;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  check(expr: Expr): CelType {
    // A macro may use one part in several places. Its type is the same everywhere.
    const type = this.#typeOf(expr);
    this.types.set(expr, type);
    return type;
  }

  #reportError(at: number, message: string): CelType {
    this.errors.push({ at, message });
    return ERROR;
  }

  #typeOf(expr: Expr): CelType {
    switch (expr.kind) {
      case "literal":
        return typeOf(expr.value);
      case "ident":
        return this.#resolveName(expr, expr.name) ?? this.#reportUndeclared(expr.at, expr.name);
      case "select":
        return this.#checkSelect(expr);
      case "call":
        return this.#checkCall(expr);
      case "list":
        return this.#checkList(expr);
      case "map":
        return this.#checkMap(expr);
      case "struct":
        return this.#checkStruct(expr);
      case "fold":
        return this.#checkFold(expr);
    }
  }

  #reportUndeclared(at: number, name: string): CelType {
    const { container } = this.#environment;
    return this.#reportError(at, `undeclared reference to '${name}' (in container '${container}')`);
  }

  /** Resolves a name, records the reference and returns its type. Undefined if the name is unknown. */
  #resolveName(expr: Expr, name: string): CelType | undefined {
    const local = this.#scope.get(name);
    if (local) {
      this.references.set(expr, { kind: "variable", name });
      return local;
    }
    const { variables, types } = this.#environment;
    for (const candidate of this.#candidates(name)) {
      const variable = variables.get(candidate);
      if (variable) {
        this.references.set(expr, { kind: "variable", name: candidate });
        return variable.type;
      }
      const type = types.find(candidate);
      const value = type ? new TypeValue(type) : types.constant(candidate);
      if (value === undefined) continue;
      this.references.set(expr, { kind: "constant", value });
      return type ? typeOfType(type) : typeOf(value);
    }
    return undefined;
  }

  /** The full names to try: first in the container, then in its parents. */
  #candidates(name: string): readonly string[] {
    if (name.startsWith(".")) return [name.slice(1)];
    const parts = this.#environment.container.split(".").filter((part) => part !== "");
    return [...parts.map((_, i) => [...parts.slice(0, parts.length - i), name].join(".")), name];
  }

  #checkSelect(expr: Select): CelType {
    const name = expr.isTest ? undefined : qualifiedName(expr);
    const first = name?.split(".")[0] ?? "";
    const named =
      name !== undefined && !this.#scope.has(first) ? this.#resolveName(expr, name) : undefined;
    if (named) return named;
    const type = this.#checkFieldAccess(expr, expr.operand, {
      name: expr.field,
      isOptional: false,
    });
    return expr.isTest ? BOOL : this.known.resolve(type);
  }

  #checkFieldAccess(
    { at }: Expr,
    operand: Expr,
    { name, isOptional }: { readonly name: string; readonly isOptional: boolean },
  ): CelType {
    const whole = this.known.resolve(this.check(operand));
    const inside = unwrapOptionalType(whole);
    const type = this.#fieldType(inside ?? whole, name, at);
    return inside || isOptional ? optionalOf(type) : type;
  }

  #fieldType(type: CelType, field: string, at: number): CelType {
    if (type.kind === "map") return type.params[1] ?? DYN;
    if (type.kind === "struct") {
      const found = this.#environment.types.fieldType(type.name, field);
      return found ?? this.#reportError(at, `undefined field '${field}'`);
    }
    if (type.kind === "param") this.known.accepts(DYN, type);
    else if (!isDyn(type) && type.kind !== "error")
      this.#reportError(at, `type '${typeText(type)}' does not support field selection`);
    return DYN;
  }

  #checkCall(expr: Call): CelType {
    const { name, target, args, at } = expr;
    const [operand, field] = args;
    if (
      name === "_?._" &&
      operand &&
      field?.kind === "literal" &&
      typeof field.value === "string"
    ) {
      const place = { name: field.value, isOptional: true };
      return this.known.resolve(this.#checkFieldAccess(expr, operand, place));
    }
    // The arguments of `format()` may have different types.
    const isMixed = this.#isMixed;
    this.#isMixed ||= name === "format" && target !== undefined;
    for (const arg of args) this.check(arg);
    this.#isMixed = isMixed;
    // `math.abs(x)` is not a method of a value called `math`.
    const path = target && qualifiedName(target);
    const isLocal = path !== undefined && this.#scope.has(path.split(".")[0] ?? "");
    const full = target ? (path === undefined || isLocal ? undefined : `${path}.${name}`) : name;
    const global = full === undefined ? undefined : this.#findOverloads(full, false);
    if (global) return this.#resolveOverload(expr, global, args);
    if (!target) return this.#reportUndeclared(at, name);
    this.check(target);
    const methods = this.#findOverloads(name, true) ?? this.#findOverloads(name, false);
    return methods
      ? this.#resolveOverload(expr, methods, [target, ...args])
      : this.#reportUndeclared(at, name);
  }

  #findOverloads(name: string, isMember: boolean): readonly Overload[] | undefined {
    for (const candidate of this.#candidates(name)) {
      const overloads = this.#environment.functions.get(candidate);
      if (overloads?.some((one) => one.isMember === isMember)) return overloads;
    }
    return undefined;
  }

  #resolveOverload(expr: Call, overloads: readonly Overload[], args: readonly Expr[]): CelType {
    const isMember = expr.target !== undefined && args[0] === expr.target;
    const candidates = overloads.filter((one) => one.isMember === isMember);
    const given = args.map((arg) => this.types.get(arg) ?? DYN);
    if (STRICT_LOGIC.has(expr.name)) return this.#checkLogicalOperator(expr, candidates);
    const found: Overload[] = [];
    let result: CelType | undefined;
    for (const overload of candidates) {
      const [type = DYN, ...params] = this.known.instantiate([overload.result, ...overload.params]);
      if (!this.known.acceptsAll(params, given)) continue;
      found.push(overload);
      const own = this.known.resolve(type);
      result = result === undefined || haveSameTypeText(result, own) ? own : DYN;
    }
    const likely = found.length > 0 ? found : candidates;
    this.references.set(expr, { kind: "function", overloads: likely, args });
    if (result) return result;
    const types = given.map((type) => typeText(this.known.resolve(type, true)));
    const shown = isMember ? `${types[0]}.(${types.slice(1).join(", ")})` : `(${types.join(", ")})`;
    const name = overloads[0]?.name ?? expr.name;
    return this.#reportError(
      expr.at,
      `found no matching overload for '${name}' applied to '${shown}'`,
    );
  }

  #checkLogicalOperator(expr: Call, overloads: readonly Overload[]): CelType {
    this.references.set(expr, { kind: "function", overloads, args: expr.args });
    for (const arg of expr.args) this.#expect(arg, BOOL);
    return BOOL;
  }

  #expect(expr: Expr, wanted: CelType): void {
    const type = this.types.get(expr) ?? DYN;
    if (!this.known.accepts(wanted, type)) this.#reportMismatch(expr.at, wanted, type);
  }

  #reportMismatch(at: number, wanted: CelType, found: CelType): CelType {
    const [expected, actual] = [wanted, found].map((type) => typeText(this.known.resolve(type)));
    return this.#reportError(at, `expected type '${expected}' but found '${actual}'`);
  }

  #checkItem({ value, isOptional }: ListItem): CelType {
    const type = this.check(value);
    if (!isOptional) return type;
    const inside = unwrapOptionalType(this.known.resolve(type));
    if (inside) return inside;
    return isDyn(type) ? type : this.#reportMismatch(value.at, optionalOf(type), type);
  }

  /** The common type of several values. */
  #commonType(at: number, before: CelType | undefined, type: CelType): CelType {
    if (!before) return type;
    if (this.known.accepts(before, type)) return mostGeneral(before, type);
    const isError = this.#environment.isHomogeneous && !this.#isMixed;
    return isError ? this.#reportMismatch(at, before, type) : DYN;
  }

  #checkList({ items }: ListExpr): CelType {
    let inner: CelType | undefined;
    for (const item of items) inner = this.#commonType(item.value.at, inner, this.#checkItem(item));
    return listOf(inner ?? this.known.unknown());
  }

  #checkMap({ entries }: MapExpr): CelType {
    let [key, value]: (CelType | undefined)[] = [];
    for (const entry of entries) {
      key = this.#commonType(entry.key.at, key, this.check(entry.key));
      value = this.#commonType(entry.value.at, value, this.#checkItem(entry));
    }
    return mapOf(key ?? this.known.unknown(), value ?? this.known.unknown());
  }

  #checkStruct(expr: StructExpr): CelType {
    const { types } = this.#environment;
    const name = this.#candidates(expr.type).find((candidate) => types.find(candidate));
    const type = name === undefined ? undefined : types.find(name);
    if (name === undefined || !type) {
      for (const field of expr.fields) this.check(field.value);
      return this.#reportUndeclared(expr.at, expr.type);
    }
    this.references.set(expr, { kind: "struct", name });
    for (const field of expr.fields) {
      const given = this.#checkItem(field);
      const wanted = types.fieldType(name, field.name);
      if (!wanted) this.#reportError(field.at, `undefined field '${field.name}'`);
      else if (!this.known.accepts(wanted, given)) {
        const [expected, actual] = [typeText(wanted), typeText(this.known.resolve(given))];
        const why = `expected type of field '${field.name}' is '${expected}' but provided type is '${actual}'`;
        this.#reportError(field.at, why);
      }
    }
    return type;
  }

  #checkFold(expr: FoldExpr): CelType {
    const { range, variable, second, grown, start, condition, step, result } = expr;
    const [first, other] = this.#rangeTypes(range, second !== undefined);
    const startType = this.check(start);
    const outside = this.#scope;
    const around = new Map([...outside, [grown, startType]]);
    this.#scope = new Map([...around, [variable, first]]);
    if (second !== undefined) this.#scope = new Map([...this.#scope, [second, other]]);
    this.check(condition);
    this.#expect(condition, BOOL);
    this.check(step);
    this.#expect(step, startType);
    this.#scope = around;
    const type = this.check(result);
    this.#scope = outside;
    return this.known.resolve(type);
  }

  #rangeTypes(range: Expr, areTwo: boolean): readonly [CelType, CelType] {
    const type = this.known.resolve(this.check(range));
    const [first = DYN, second = DYN] = type.params;
    if (type.kind === "list") return areTwo ? [INT, first] : [first, DYN];
    if (type.kind === "map") return [first, second];
    if (type.kind === "param") this.known.accepts(DYN, type);
    else if (!isDyn(type) && type.kind !== "error") {
      const why = `expression of type '${typeText(type)}' cannot be range of a comprehension (must be list, map, or dynamic)`;
      this.#reportError(range.at, why);
      return [ERROR, ERROR];
    }
    return [DYN, DYN];
  }
}

function haveSameTypeText(a: CelType, b: CelType): boolean {
  return typeText(a) === typeText(b);
}

/** The name `a.b.c`, or undefined if the expression cannot be a qualified name. */
function qualifiedName(expr: Expr): string | undefined {
  if (expr.kind === "ident") return expr.name;
  if (expr.kind !== "select" || expr.isTest) return undefined;
  const before = qualifiedName(expr.operand);
  return before === undefined ? undefined : `${before}.${expr.field}`;
}
