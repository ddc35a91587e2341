/**
 * cel-go's extension for numbers (ext/math.go). Kubernetes' expressions do not support it. Only the
 * conformance suite needs it.
 */
import type { Expr } from "../../src/cel/language/ast.ts";
import { compareValues } from "../../src/cel/language/compare.ts";
import type { Extension } from "../../src/cel/language/environment.ts";
import { declareFunction, type Overload } from "../../src/cel/language/functions.ts";
import { ExprBuilder, type Macro } from "../../src/cel/language/macros.ts";
import { ExpressionSyntaxError } from "../../src/cel/language/source-error.ts";
import { CelError, Uint, type Value } from "../../src/cel/language/values.ts";
import { checkedInt } from "../../src/cel/standard/integers.ts";

const NUMBERS = ["int", "uint", "double"];
const BITS = 64n;

export const MATH: Extension = {
  macros: [minMaxMacro("least", "math.@min"), minMaxMacro("greatest", "math.@max")],
  functions: [
    ...minMaxOverloads("math.@min", (order) => order <= 0),
    ...minMaxOverloads("math.@max", (order) => order >= 0),
    declareDoubleFunction("ceil", Math.ceil),
    declareDoubleFunction("floor", Math.floor),
    declareDoubleFunction("trunc", Math.trunc),
    // Halves are rounded away from zero.
    declareDoubleFunction("round", (value) => Math.sign(value) * Math.round(Math.abs(value))),
    declareDoubleFunction("abs", Math.abs),
    declareDoubleFunction("sign", Math.sign),
    declareDoubleFunction("sqrt", Math.sqrt),
    declareFunction("math.isInf(double): bool", (value: number) => Math.abs(value) === Infinity),
    declareFunction("math.isNaN(double): bool", Number.isNaN),
    declareFunction("math.isFinite(double): bool", Number.isFinite),
    declareFunction("math.abs(int): int", (value: bigint) =>
      checkedInt(value < 0n ? -value : value),
    ),
    declareFunction("math.abs(uint): uint", (value: Uint) => value),
    declareFunction("math.sign(int): int", (value: bigint) =>
      value < 0n ? -1n : value > 0n ? 1n : 0n,
    ),
    declareFunction("math.sign(uint): uint", ({ value }: Uint) => new Uint(value > 0n ? 1n : 0n)),
    declareFunction("math.sqrt(int): double", (value: bigint) => Math.sqrt(Number(value))),
    declareFunction("math.sqrt(uint): double", ({ value }: Uint) => Math.sqrt(Number(value))),
    ...bitwiseOverloads("bitAnd", (a, b) => a & b),
    ...bitwiseOverloads("bitOr", (a, b) => a | b),
    ...bitwiseOverloads("bitXor", (a, b) => a ^ b),
    declareFunction("math.bitNot(int): int", (value: bigint) => ~value),
    declareFunction(
      "math.bitNot(uint): uint",
      ({ value }: Uint) => new Uint(BigInt.asUintN(64, ~value)),
    ),
    ...shiftOverloads("bitShiftLeft", (value, bits) => value << bits),
    ...shiftOverloads("bitShiftRight", (value, bits) => value >> bits),
  ],
};

function declareDoubleFunction(name: string, call: (value: number) => number): Overload {
  return declareFunction(`math.${name}(double): double`, call);
}

function bitwiseOverloads(
  name: string,
  call: (a: bigint, b: bigint) => bigint,
): readonly Overload[] {
  return [
    declareFunction(`math.${name}(int, int): int`, call),
    declareFunction(
      `math.${name}(uint, uint): uint`,
      (a: Uint, b: Uint) => new Uint(call(a.value, b.value)),
    ),
  ];
}

/** Numbers have 64 bits. Bits that are shifted beyond them are lost. */
function shiftOverloads(
  name: string,
  call: (value: bigint, bits: bigint) => bigint,
): readonly Overload[] {
  const shifted = (value: bigint, bits: bigint): bigint | CelError => {
    if (bits < 0n) return new CelError(`math.${name}() negative offset: ${bits}`);
    return bits >= BITS ? 0n : BigInt.asUintN(64, call(BigInt.asUintN(64, value), bits));
  };
  return [
    declareFunction(`math.${name}(int, int): int`, (value: bigint, bits: bigint) => {
      const made = shifted(value, bits);
      return made instanceof CelError ? made : BigInt.asIntN(64, made);
    }),
    declareFunction(`math.${name}(uint, int): uint`, ({ value }: Uint, bits: bigint) => {
      const made = shifted(value, bits);
      return made instanceof CelError ? made : new Uint(made);
    }),
  ];
}

function minMaxOverloads(name: string, isBetter: (order: number) => boolean): readonly Overload[] {
  const best = (...values: readonly Value[]): Value =>
    values.reduce((one, other) => {
      const is = compareValues(one, other);
      if (typeof is !== "number") return is ?? new CelError(`no such overload: ${name}`);
      return isBetter(is) ? one : other;
    });
  return NUMBERS.flatMap((type) => [
    declareFunction(`${name}(${type}): ${type}`, best),
    declareFunction(`${name}(list<${type}>): ${type}`, (list: readonly Value[]) =>
      list.length === 0 ? new CelError(`${name}(list) argument must not be empty`) : best(...list),
    ),
    ...NUMBERS.map((other) =>
      declareFunction(`${name}(${type}, ${other}): ${type === other ? type : "dyn"}`, best),
    ),
  ]);
}

/** `math.least(a, b, c)` with any number of arguments. */
function minMaxMacro(name: string, called: string): Macro {
  return {
    name,
    count: undefined,
    isMember: true,
    expand: ({ target, args, at }) => {
      if (target?.kind !== "ident" || target.name !== "math") return undefined;
      const [first] = args;
      if (!first)
        throw new ExpressionSyntaxError(at, `math.${name}() requires at least one argument`);
      const isList = args.length === 1 && first.kind === "list" && first.items.length > 0;
      const single = args.length === 1 ? "invalid single argument value" : "";
      const numbers = isList ? first.items.map(({ value }) => value) : args;
      const wrong = numbers.find((one) => !mayBeNumber(one));
      if (wrong) {
        const why = single === "" ? "simple literal arguments must be numeric" : single;
        throw new ExpressionSyntaxError(wrong.at, `math.${name}() ${why}`);
      }
      const builder = new ExprBuilder(at);
      return builder.call(called, ...(args.length > 2 ? [builder.list(...args)] : args));
    },
  };
}

function mayBeNumber(expr: Expr): boolean {
  if (expr.kind === "literal") {
    const { value } = expr;
    return typeof value === "bigint" || typeof value === "number" || value instanceof Uint;
  }
  return !["list", "map", "struct"].includes(expr.kind);
}
