/**
 * Checks literal times, durations, patterns and format strings when the expression is compiled, so
 * that an invalid one is reported at once.
 */
import type { Expr } from "./ast.ts";
import type { CheckedExpression } from "./checker.ts";
import type { Overload } from "./functions.ts";
import type { SourceError } from "./source-error.ts";
import { CelError, type Value } from "./values.ts";

/**
 * Functions whose literal argument is checked. Each entry lists the arguments to pass before the
 * literal. Patterns are tried on an empty string.
 */
const READ: ReadonlyMap<string, readonly Value[]> = new Map([
  ["duration", []],
  ["timestamp", []],
  ["matches", [""]],
  ["find", [""]],
  ["findAll", [""]],
]);

export function checkLiterals({ references }: CheckedExpression): readonly SourceError[] {
  const errors: SourceError[] = [];
  for (const [expr, reference] of references) {
    if (expr.kind !== "call" || reference.kind !== "function") continue;
    if (expr.name === "format") errors.push(...checkFormat(reference.args, reference.overloads));
    const before = READ.get(expr.name);
    const literal = before && reference.args[before.length];
    const [overload] = reference.overloads;
    if (!before || literal?.kind !== "literal" || !overload) continue;
    if (overload.call(...before, literal.value) instanceof CelError)
      errors.push({ at: literal.at, message: `invalid ${expr.name} argument` });
  }
  return errors;
}

/**
 * Checks the format clauses and their count. Passes 0 for each argument, because every clause
 * accepts an int.
 */
function checkFormat(
  [format, list]: readonly Expr[],
  [overload]: readonly Overload[],
): readonly SourceError[] {
  if (format?.kind !== "literal" || list?.kind !== "list") return [];
  const result = overload?.call(
    format.value,
    list.items.map(() => 0n),
  );
  return result instanceof CelError ? [{ at: format.at, message: result.message }] : [];
}
