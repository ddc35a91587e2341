/** Evaluates parsed JSONPath templates over JSON values. Pure. */
import { compareText } from "@sagong/base";
import { compareIntegers, isNumber } from "../codec/integer.js";
import { compactJson } from "../codec/json-text.js";
import { isTree } from "../codec/json-tree.js";
import type { Filter, JsonPath, Operand, Step, TemplateNode } from "./parse-json-path.js";
import { VisitBudget } from "./visit-budget.js";

/** The output of a template for `document`. A path without a match prints nothing. Throws `JsonPathError`. */
export function renderTemplate(nodes: readonly TemplateNode[], document: unknown): string {
  return render(nodes, { current: document, budget: new VisitBudget(document) });
}

/** The values at `path`, in order. Empty if nothing matches. Throws `JsonPathError` if the path visits too many values. */
export function evaluatePath(path: JsonPath, document: unknown): readonly unknown[] {
  return walk(path, { current: document, budget: new VisitBudget(document) });
}

/** Strings as they are, everything else as JSON. */
export function valueText(value: unknown): string {
  return typeof value === "string" ? value : compactJson(value);
}

interface Scope {
  /** The current item of the innermost range or of the filter. */
  readonly current: unknown;
  readonly budget: VisitBudget;
}

function render(nodes: readonly TemplateNode[], scope: Scope): string {
  return nodes
    .map((node) => {
      switch (node.kind) {
        case "text":
          return node.text;
        case "path":
          return walk(node.path, scope).map(valueText).join(" ");
        case "range":
          return walk(node.path, scope)
            .map((current) => render(node.body, { ...scope, current }))
            .join("");
      }
    })
    .join("");
}

function walk(path: JsonPath, scope: Scope): readonly unknown[] {
  let values: readonly unknown[] = [scope.current];
  scope.budget.spend(1);
  for (const step of path.steps) values = values.flatMap((value) => visit(step, value, scope));
  return values;
}

function visit(step: Step, value: unknown, scope: Scope): readonly unknown[] {
  const found = take(step, value, scope);
  scope.budget.spend(1 + found.length);
  return found;
}

function take(step: Step, value: unknown, scope: Scope): readonly unknown[] {
  switch (step.kind) {
    case "field":
      return isTree(value) && Object.hasOwn(value, step.name) && value[step.name] !== undefined
        ? [value[step.name]]
        : [];
    case "wildcard":
      return childrenOf(value);
    case "descent":
      return descendants(value);
    case "index": {
      if (!Array.isArray(value)) return [];
      const list: readonly unknown[] = value;
      const found = list.at(step.index);
      return found === undefined ? [] : [found];
    }
    case "slice":
      return Array.isArray(value)
        ? value.slice(step.from, step.to).filter((_item, at) => at % step.by === 0)
        : [];
    case "union":
      return step.of.flatMap((one) => visit(one, value, scope));
    case "filter":
      return childrenOf(value).filter((current) => holds(step.filter, { ...scope, current }));
  }
}

function childrenOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return isTree(value) ? Object.values(value) : [];
}

function descendants(value: unknown, found: unknown[] = []): readonly unknown[] {
  found.push(value);
  for (const child of childrenOf(value)) descendants(child, found);
  return found;
}

function holds({ left, operator, right }: Filter, scope: Scope): boolean {
  const lefts = operandValues(left, scope);
  if (operator === "exists") return lefts.length > 0;
  const rights = right ? operandValues(right, scope) : [];
  const [a] = lefts;
  const [b] = rights;
  if (lefts.length === 0 || rights.length === 0) return operator === "!=" && lefts.length > 0;
  if (operator === "==") return a === b;
  if (operator === "!=") return a !== b;
  if (isNumber(a) && isNumber(b)) return compares(operator, compareIntegers(a, b));
  if (typeof a === "string" && typeof b === "string") {
    return compares(operator, compareText(a, b));
  }
  return false;
}

function compares(operator: "<" | "<=" | ">" | ">=", difference: number): boolean {
  switch (operator) {
    case "<":
      return difference < 0;
    case "<=":
      return difference <= 0;
    case ">":
      return difference > 0;
    case ">=":
      return difference >= 0;
  }
}

function operandValues(operand: Operand, scope: Scope): readonly unknown[] {
  return operand.kind === "value" ? [operand.value] : walk(operand.path, scope);
}
