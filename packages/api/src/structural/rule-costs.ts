/**
 * Compiles a schema's rules and refuses rules that could cost too much. A rule's cost is multiplied
 * by how often its value can occur in an object
 * (k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation/cel_validation.go).
 */
import { MAX_COST } from "../cel/language/estimate.ts";
import { NO_TYPES, type TypeProvider } from "../cel/language/environment.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { type CompiledRule, RuleCompiler } from "./compile-rule.ts";
import {
  type DeclaredSchema,
  declaredSchema,
  MAX_REQUEST_BYTES,
  schemaTypeProvider,
} from "./declared-schema.ts";
import type { StructuralNode } from "./structural-node.ts";

/** Maximum cost of one rule (StaticEstimatedCostLimit). */
const MAX_RULE_COST = 10_000_000;
/** Maximum cost of all rules of a schema (StaticEstimatedCRDCostLimit). */
const MAX_TOTAL_COST = 100_000_000;
/** The error message names this many of the most expensive rules. */
const NAMED = 4;

/** Number of rules that are compiled before other work can run. */
const RULES_IN_TURN = 8;

interface CostContext {
  readonly path: string;
  /** Maximum number of times that the value can occur in an object. Undefined if the schema sets no limit. */
  readonly times: number | undefined;
  /** The path below which values cannot be matched with their previous values in an update. */
  readonly uncorrelated: string | undefined;
}

export class RuleCostChecker {
  #types: TypeProvider = NO_TYPES;
  readonly #errors: FieldErrors;
  readonly #costs: { readonly path: string; readonly cost: number }[] = [];
  #compiled = 0;

  constructor(errors: FieldErrors) {
    this.#errors = errors;
  }

  *check(root: StructuralNode, path: string): Generator<undefined, void> {
    const schema = root.hasRules ? declaredSchema(root, "selfType", true) : undefined;
    if (!schema) return;
    this.#types = schemaTypeProvider(schema);
    yield;
    yield* this.#checkSchema(schema, { path, times: 1, uncorrelated: undefined });
    this.#checkTotalCost(path);
  }

  *#checkSchema(schema: DeclaredSchema, place: CostContext): Generator<undefined, void> {
    if (!schema.node.hasRules) return;
    const { node, fields, items } = schema;
    const { props } = node;
    const { path } = place;
    const rules = props["x-kubernetes-validations"] ?? [];
    const compiler = rules.length === 0 ? undefined : new RuleCompiler(schema, this.#types);
    for (const [i, rule] of rules.entries()) {
      const at = `${path}.x-kubernetes-validations[${i}]`;
      if (compiler)
        this.#checkRule(compiler.compile(rule), at, { place, minBytes: schema.minBytes });
      if (++this.#compiled % RULES_IN_TURN === 0) yield;
    }
    const isList = props.type === "array";
    const most = isList ? props.maxItems : items ? props.maxProperties : 1;
    const times = place.times === undefined || most === undefined ? undefined : place.times * most;
    for (const { name, schema: inner } of fields.values())
      if (node.properties.get(name)?.props === inner.node.props)
        yield* this.#checkSchema(inner, { ...place, times, path: `${path}.properties[${name}]` });
    if (!items) return;
    const isCorrelated = !isList || props["x-kubernetes-list-type"] === "map";
    const uncorrelated = place.uncorrelated ?? (isCorrelated ? undefined : path);
    const below = `${path}.${isList ? "items" : "additionalProperties"}`;
    yield* this.#checkSchema(items, { path: below, times, uncorrelated });
  }

  #checkRule(
    compiled: CompiledRule,
    at: string,
    { place, minBytes }: { readonly place: CostContext; readonly minBytes: number },
  ): void {
    const { rule, error, message, usesOldSelf } = compiled;
    const errors = this.#errors;
    const times = place.times ?? Math.floor(MAX_REQUEST_BYTES / (minBytes + 1));
    const cost = Math.min(MAX_COST, compiled.cost * times);
    this.#count(cost, `${at}.rule`, "estimated rule cost");
    if (error !== undefined) errors.invalid(`${at}.rule`, rule, error);
    if (message?.error !== undefined)
      errors.invalid(`${at}.messageExpression`, rule, message.error);
    else if (message)
      this.#count(message.cost, `${at}.messageExpression`, "estimated messageExpression cost");
    if (usesOldSelf && place.uncorrelated !== undefined) {
      const why = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${place.uncorrelated}`;
      errors.invalid(`${at}.rule`, rule.rule, why);
    } else if (!usesOldSelf && rule.optionalOldSelf !== undefined) {
      const why = "may not be set if oldSelf is not used in rule";
      errors.invalid(`${at}.optionalOldSelf`, rule.optionalOldSelf, why);
    }
  }

  #count(cost: number, path: string, name: string): void {
    this.#costs.push({ path, cost });
    if (cost > MAX_RULE_COST)
      this.#errors.forbidden(path, overBudgetText(name, cost / MAX_RULE_COST));
  }

  #checkTotalCost(path: string): void {
    const total = this.#costs.reduce((sum, { cost }) => sum + cost, 0);
    if (total <= MAX_TOTAL_COST) return;
    const dear = this.#costs
      .filter(({ cost }) => cost >= MAX_TOTAL_COST / 100)
      .toSorted((a, b) => b.cost - a.cost);
    const why =
      "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
    for (const one of dear.slice(0, NAMED)) this.#errors.forbidden(one.path, why);
    const name = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
    this.#errors.forbidden(path, overBudgetText(name, total / MAX_TOTAL_COST));
  }
}

function overBudgetText(name: string, factor: number): string {
  const times = factor > 100 ? "more than 100x" : `${factor.toFixed(factor < 1.5 ? 6 : 1)}x`;
  return `${name} exceeds budget by factor of ${times} (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)`;
}
