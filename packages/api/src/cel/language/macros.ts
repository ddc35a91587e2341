/** Macros: calls that are expanded before type checking, such as `has(a.b)` and loops over lists and maps. */
import type { Call, Expr, FoldExpr } from "./ast.ts";
import { ExpressionSyntaxError } from "./source-error.ts";
import type { Value } from "./values.ts";

export interface Macro {
  readonly name: string;
  /** Required number of arguments. Undefined: any number. */
  readonly count: number | undefined;
  readonly isMember: boolean;
  /** The expansion, or undefined if the call is a normal function call. */
  expand(call: Call): Expr | undefined;
}

export function expandMacro(call: Call, macros: readonly Macro[]): Expr | undefined {
  const isMember = call.target !== undefined;
  const macro = macros.find(
    ({ name, count, isMember: wanted }) =>
      name === call.name && (count ?? call.args.length) === call.args.length && wanted === isMember,
  );
  return macro?.expand(call);
}

/** Name of a fold's accumulator. Expressions cannot use this name. */
export const GROWN = "@result";

/** Creates the syntax tree of a macro's expansion. */
export class ExprBuilder {
  readonly #at: number;
  readonly grown: Expr;

  constructor(at: number) {
    this.#at = at;
    this.grown = this.ident(GROWN);
  }

  ident(name: string): Expr {
    return { kind: "ident", name, at: this.#at };
  }

  literal(value: Value): Expr {
    return { kind: "literal", value, at: this.#at };
  }

  list(...values: readonly Expr[]): Expr {
    const items = values.map((value) => ({ value, isOptional: false }));
    return { kind: "list", items, at: this.#at };
  }

  call(name: string, ...args: readonly Expr[]): Expr {
    return { kind: "call", name, target: undefined, args, at: this.#at };
  }

  member(target: Expr, name: string): Expr {
    return { kind: "call", name, target, args: [], at: this.#at };
  }

  fold(fold: Pick<FoldExpr, "range" | "start" | "step" | "variable"> & Partial<FoldExpr>): Expr {
    return {
      kind: "fold",
      at: this.#at,
      second: undefined,
      grown: GROWN,
      condition: this.literal(true),
      result: this.grown,
      ...fold,
    };
  }

  /**
   * Makes `variable` available in `body`. The result is a fold over an empty list, with `value` as
   * the initial accumulator.
   */
  bind(variable: string, value: Expr, body: Expr): Expr {
    return this.fold({
      range: this.list(),
      variable: "#unused",
      grown: variable,
      start: value,
      condition: this.literal(false),
      step: this.ident(variable),
      result: body,
    });
  }
}

type Quantifier = (
  builder: ExprBuilder,
  predicate: Expr,
) => Pick<FoldExpr, "start" | "step"> & Partial<FoldExpr>;

const ALL: Quantifier = (builder, predicate) => ({
  start: builder.literal(true),
  condition: builder.call("@not_strictly_false", builder.grown),
  step: builder.call("_&&_", builder.grown, predicate),
});
const EXISTS: Quantifier = (builder, predicate) => ({
  start: builder.literal(false),
  condition: builder.call("@not_strictly_false", builder.call("!_", builder.grown)),
  step: builder.call("_||_", builder.grown, predicate),
});
const EXISTS_ONE: Quantifier = (builder, predicate) => {
  const counted = builder.call("_+_", builder.grown, builder.literal(1n));
  return {
    start: builder.literal(0n),
    step: builder.call("_?_:_", predicate, counted, builder.grown),
    result: builder.call("_==_", builder.grown, builder.literal(1n)),
  };
};
const QUANTIFIERS: readonly (readonly [string, Quantifier])[] = [
  ["all", ALL],
  ["exists", EXISTS],
  ["exists_one", EXISTS_ONE],
  ["existsOne", EXISTS_ONE],
];

/** Declares a macro that loops over its target. The first arguments name the loop variables. */
function loopMacro(
  name: string,
  { variables, count }: { readonly variables: 1 | 2; readonly count: number },
  make: (
    builder: ExprBuilder,
    args: readonly Expr[],
  ) => Pick<FoldExpr, "start" | "step"> & Partial<FoldExpr>,
  error = "argument must be a simple name",
): Macro {
  return {
    name,
    count,
    isMember: true,
    expand: ({ target, args, at }) => {
      if (!target) return undefined;
      const [variable = "", second] = args
        .slice(0, variables)
        .map((arg) => variableName(arg, error));
      if (variable === second)
        throw new ExpressionSyntaxError(args[1]?.at ?? at, `duplicate variable name: ${variable}`);
      const builder = new ExprBuilder(at);
      const made = make(builder, variables === 1 ? args : args.slice(1));
      return builder.fold({ range: target, variable, second, ...made });
    },
  };
}

export function variableName(arg: Expr, error: string): string {
  if (arg.kind !== "ident") throw new ExpressionSyntaxError(arg.at, error);
  if (arg.name === GROWN || arg.name === "__result__")
    throw new ExpressionSyntaxError(arg.at, "iteration variable overwrites accumulator variable");
  return arg.name;
}

/** Wraps the step so that it runs only for elements that pass the optional filter. */
function applyFilter(builder: ExprBuilder, filter: Expr | undefined, step: Expr): Expr {
  return filter ? builder.call("_?_:_", filter, step, builder.grown) : step;
}

/**
 * Builds a list. `args` starts with the last loop variable. An optional filter and the expression
 * for each element follow.
 */
function buildListFold(
  builder: ExprBuilder,
  args: readonly Expr[],
): Pick<FoldExpr, "start" | "step"> {
  const transform = args.at(-1) ?? builder.grown;
  const step = builder.call("_+_", builder.grown, builder.list(transform));
  return {
    start: builder.list(),
    step: applyFilter(builder, args.length > 2 ? args[1] : undefined, step),
  };
}

const NO_NAME = "argument is not an identifier";

export const STANDARD_MACROS: readonly Macro[] = [
  {
    name: "has",
    count: 1,
    isMember: false,
    expand: ({ args: [arg], at }) => {
      if (arg?.kind === "select") return { ...arg, isTest: true };
      throw new ExpressionSyntaxError(arg?.at ?? at, "invalid argument to has() macro");
    },
  },
  ...QUANTIFIERS.map(([name, quantifier]) =>
    loopMacro(name, { variables: 1, count: 2 }, (builder, [, predicate = builder.grown]) =>
      quantifier(builder, predicate),
    ),
  ),
  loopMacro("map", { variables: 1, count: 2 }, buildListFold, NO_NAME),
  loopMacro("map", { variables: 1, count: 3 }, buildListFold, NO_NAME),
  loopMacro(
    "filter",
    { variables: 1, count: 2 },
    (builder, [element = builder.grown, predicate]) => ({
      start: builder.list(),
      step: applyFilter(
        builder,
        predicate,
        builder.call("_+_", builder.grown, builder.list(element)),
      ),
    }),
    NO_NAME,
  ),
];

/** Macros with two loop variables: index and element, or key and value. */
export const TWO_VARIABLE_MACROS: readonly Macro[] = [
  ...QUANTIFIERS.map(([name, quantifier]) =>
    loopMacro(name, { variables: 2, count: 3 }, (builder, [, predicate = builder.grown]) =>
      quantifier(builder, predicate),
    ),
  ),
  loopMacro("transformList", { variables: 2, count: 3 }, buildListFold),
  loopMacro("transformList", { variables: 2, count: 4 }, buildListFold),
  ...[3, 4].flatMap((count) => [
    transformMap("transformMap", count, (call) => [call.args[0], call.args.at(-1)]),
    transformMap("transformMapEntry", count, (call) => [call.args.at(-1)]),
  ]),
];

function transformMap(
  name: string,
  count: number,
  inserted: (call: Call) => readonly (Expr | undefined)[],
): Macro {
  return {
    name,
    count,
    isMember: true,
    expand: (call) =>
      loopMacro(name, { variables: 2, count }, (builder) => {
        const parts = inserted(call).flatMap((part) => part ?? []);
        const step = builder.call("cel.@mapInsert", builder.grown, ...parts);
        const start: Expr = { kind: "map", entries: [], at: call.at };
        return { start, step: applyFilter(builder, count === 4 ? call.args[2] : undefined, step) };
      }).expand(call),
  };
}

/** The macro `cel.bind(name, value, body)`. */
export const BIND_MACRO: Macro = {
  name: "bind",
  count: 3,
  isMember: true,
  expand: ({ target, args: [name, value, body], at }) => {
    if (target?.kind !== "ident" || target.name !== "cel" || !name || !value || !body)
      return undefined;
    const variable = variableName(name, "cel.bind() variable names must be simple identifiers");
    return new ExprBuilder(at).bind(variable, value, body);
  },
};

/** Macros that transform an optional's value if the value is present. */
export const OPTIONAL_MACROS: readonly Macro[] = ["optMap", "optFlatMap"].map((name) => ({
  name,
  count: 2,
  isMember: true,
  expand: ({ target, args: [variable, body], at }) => {
    if (!target || !variable || !body) return undefined;
    const error = `${name}() variable name must be a simple identifier`;
    const builder = new ExprBuilder(at);
    // The target is bound to a variable so that it appears only once. Otherwise a chain of calls
    // would double in size with each call.
    const whole = builder.ident("@optional");
    const bound = builder.bind(variableName(variable, error), builder.member(whole, "value"), body);
    const made = builder.call(
      "_?_:_",
      builder.member(whole, "hasValue"),
      name === "optMap" ? builder.call("optional.of", bound) : bound,
      builder.call("optional.none"),
    );
    return builder.bind("@optional", target, made);
  },
}));
