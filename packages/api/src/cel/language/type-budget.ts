/** Limits the work of type inference. Each `.map(x, {x: x})` doubles the size of a type. */
import { ExpressionSyntaxError } from "./source-error.js";
import type { CelType } from "./types.js";

/** Maximum visits to types with parameters in one expression. */
const MAX_VISITS = 200_000;
/** Maximum depth of a type, because types are walked recursively. */
const MAX_DEPTH = 1_000;

export class TypeBudget {
  #visits = 0;

  /** Throws `ExpressionSyntaxError` above the limits. */
  visit(type: CelType, depth: number): void {
    if (type.params.length > 0) this.#visits++;
    if (this.#visits <= MAX_VISITS && depth <= MAX_DEPTH) return;
    throw new ExpressionSyntaxError(
      0,
      `expression has types that are too large: expected at most ${MAX_DEPTH} levels and ${MAX_VISITS} steps to check them`,
    );
  }
}
