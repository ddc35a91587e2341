/** The syntax tree of an expression. Macros are already expanded: `all()` and `map()` have become folds. */
import type { Value } from "./values.ts";

interface SourcePosition {
  /** Offset in the text, for messages. */
  readonly at: number;
}

export interface Literal extends SourcePosition {
  readonly kind: "literal";
  readonly value: Value;
}

export interface Ident extends SourcePosition {
  readonly kind: "ident";
  /** An absolute name begins with a dot and is looked up outside of the container. */
  readonly name: string;
}

export interface Select extends SourcePosition {
  readonly kind: "select";
  readonly operand: Expr;
  readonly field: string;
  /** True for `has(operand.field)`. */
  readonly isTest: boolean;
}

export interface Call extends SourcePosition {
  readonly kind: "call";
  /** Operators have special names, for example `_+_`. */
  readonly name: string;
  readonly target: Expr | undefined;
  readonly args: readonly Expr[];
}

export interface ListExpr extends SourcePosition {
  readonly kind: "list";
  readonly items: readonly ListItem[];
}

export interface ListItem {
  readonly value: Expr;
  /** True for `?value`. The item is omitted if the optional is empty. */
  readonly isOptional: boolean;
}

export interface MapExpr extends SourcePosition {
  readonly kind: "map";
  readonly entries: readonly Entry[];
}

export interface Entry extends ListItem, SourcePosition {
  readonly key: Expr;
}

export interface StructExpr extends SourcePosition {
  readonly kind: "struct";
  readonly type: string;
  readonly fields: readonly StructField[];
}

export interface StructField extends ListItem, SourcePosition {
  readonly name: string;
}

/**
 * A loop over `range` with an accumulator. `step` gives its next value; the loop ends when
 * `condition` is false.
 */
export interface FoldExpr extends SourcePosition {
  readonly kind: "fold";
  readonly range: Expr;
  /**
   * The loop variable holds an element or a key. If `second` is set, this variable holds the index
   * or key, and `second` holds the element or value.
   */
  readonly variable: string;
  readonly second: string | undefined;
  readonly grown: string;
  readonly start: Expr;
  readonly condition: Expr;
  readonly step: Expr;
  readonly result: Expr;
}

export type Expr = Literal | Ident | Select | Call | ListExpr | MapExpr | StructExpr | FoldExpr;
