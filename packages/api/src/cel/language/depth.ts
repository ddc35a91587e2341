/** Nesting depth of an expression. The steps after the parser are recursive, so the depth must be limited. */
import type { Expr } from "./ast.ts";

/** Maximum depth. Each `+` in `a + b + c` adds a level, but chains of `&&` or `||` stay shallow. */
const MAX_DEPTH = 1_000;

export function isTooDeep(root: Expr): boolean {
  let level: readonly Expr[] = [root];
  // Walks level by level. A part that a macro has put into several places is visited once per level.
  for (let depth = 0; depth < MAX_DEPTH; depth++) {
    if (level.length === 0) return false;
    level = [...new Set(level.flatMap(childExpressionsOf))];
  }
  return true;
}

function childExpressionsOf(expr: Expr): readonly Expr[] {
  switch (expr.kind) {
    case "select":
      return [expr.operand];
    case "call":
      return expr.target ? [expr.target, ...expr.args] : expr.args;
    case "list":
      return expr.items.map(({ value }) => value);
    case "map":
      return expr.entries.flatMap(({ key, value }) => [key, value]);
    case "struct":
      return expr.fields.map(({ value }) => value);
    case "fold":
      return [expr.range, expr.start, expr.condition, expr.step, expr.result];
    default:
      return [];
  }
}
