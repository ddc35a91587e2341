/** Evaluates parsed JSONPath templates over JSON values. Pure. */
import { compareText, isRecord } from "@sagong/base";
import { compareIntegers, isNumber } from "../codec/integer.ts";
import { compactJson } from "../codec/json-text.ts";
import {
  type Filter,
  type JsonPath,
  JsonPathError,
  type Operand,
  type Step,
  type TemplateNode,
} from "./parse-json-path.ts";

/**
 * This many visits are always allowed. Most templates need fewer, which avoids counting the
 * document's values.
 */
const FREE_VISITS = 10_000;
/** Additional visits allowed per value of the document. A path with `..` needs three. */
const VISITS_PER_VALUE = 100;

/** The output of a template for `document`. A path without a match prints nothing. Throws `JsonPathError`. */
export function renderTemplate(nodes: readonly TemplateNode[], document: unknown): string {
  return render(nodes, { current: document, budget: new VisitBudget(document) });
}

/** The values at `path`, in order. Empty if nothing matches. Throws `JsonPathError` if the path visits too many values. */
export function evaluatePath(path: JsonPath, document: unknown): readonly unknown[] {
  return walk(path, { current: document, budget: new VisitBudget(document) });
}

/** Returns strings unchanged, and formats all other values as JSON. */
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
  for (const step of path.steps) values = visit(step, values, scope);
  return values;
}

function visit(step: Step, values: readonly unknown[], scope: Scope): readonly unknown[] {
  // All matches of a union's first part come before those of the second, as in kubectl.
  if (step.kind === "union")
    return values.length === 0 ? [] : step.of.flatMap((one) => visit(one, values, scope));
  return values.flatMap((value) => {
    const found = applyStep(step, value, scope);
    scope.budget.spend(1 + found.length);
    return found;
  });
}

function applyStep(
  step: Exclude<Step, { kind: "union" }>,
  value: unknown,
  scope: Scope,
): readonly unknown[] {
  switch (step.kind) {
    case "field": {
      const found = fieldOf(value, step.name);
      if (found.length > 0 || !step.nested) return found;
      return walk(step.nested, { ...scope, current: value });
    }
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
    case "filter":
      return childrenOf(value).filter((current) =>
        matchesFilter(step.filter, { ...scope, current }),
      );
  }
}

function fieldOf(value: unknown, name: string): readonly unknown[] {
  return isRecord(value) && Object.hasOwn(value, name) && value[name] !== undefined
    ? [value[name]]
    : [];
}

function childrenOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  return isRecord(value) ? Object.values(value) : [];
}

function descendants(value: unknown, found: unknown[] = []): readonly unknown[] {
  found.push(value);
  for (const child of childrenOf(value)) descendants(child, found);
  return found;
}

function matchesFilter({ left, operator, right }: Filter, scope: Scope): boolean {
  const lefts = operandValues(left, scope);
  if (operator === "exists") return lefts.length > 0;
  const rights = right ? operandValues(right, scope) : [];
  const [a] = lefts;
  const [b] = rights;
  if (lefts.length === 0 || rights.length === 0) return operator === "!=" && lefts.length > 0;
  if (operator === "==") return a === b;
  if (operator === "!=") return a !== b;
  if (isNumber(a) && isNumber(b)) return satisfiesOperator(operator, compareIntegers(a, b));
  if (typeof a === "string" && typeof b === "string") {
    return satisfiesOperator(operator, compareText(a, b));
  }
  return false;
}

function satisfiesOperator(operator: "<" | "<=" | ">" | ">=", difference: number): boolean {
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

/**
 * Limits a template's work in proportion to the document's size. Each `..` or union can multiply
 * the matches.
 */
class VisitBudget {
  readonly #document: unknown;
  #visits = 0;
  #limit: number | undefined;

  constructor(document: unknown) {
    this.#document = document;
  }

  /** Throws `JsonPathError` above the limit. */
  spend(visits: number): void {
    this.#visits += visits;
    if (this.#visits <= FREE_VISITS) return;
    this.#limit ??= FREE_VISITS + VISITS_PER_VALUE * countValues(this.#document);
    if (this.#visits <= this.#limit) return;
    throw new JsonPathError(
      `error executing jsonpath: it visits more than ${this.#limit} values, expected at most ${VISITS_PER_VALUE} visits for each value of the object`,
    );
  }
}

function countValues(value: unknown): number {
  if (typeof value !== "object" || value === null) return 1;
  return Object.values(value).reduce((sum: number, item) => sum + countValues(item), 1);
}
