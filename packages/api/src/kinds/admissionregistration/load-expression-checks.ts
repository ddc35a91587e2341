/**
 * Loads `check-expressions.ts` on demand, like `api/cel/load-device-selectors.ts`. Call
 * `loadExpressionChecks()` before you validate an object that may contain expressions.
 */
import { assert } from "@sagong/base";
import type * as CheckExpressions from "./check-expressions.ts";

let loaded: typeof CheckExpressions | undefined;

export async function loadExpressionChecks(): Promise<void> {
  loaded ??= await import("./check-expressions.ts");
}

export function expressionChecks(): typeof CheckExpressions {
  assert(loaded !== undefined, "an expression is checked before its checks are loaded");
  return loaded;
}
