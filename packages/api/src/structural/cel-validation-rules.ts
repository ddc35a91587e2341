/**
 * Checks an object against its schema's validation rules (`x-kubernetes-validations`), with a total
 * cost budget for all rules
 * (k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/validation.go).
 */
import { isRecord } from "@sagong/base";
import type { Program } from "../cel/language/compile.ts";
import type { TypeProvider } from "../cel/language/environment.ts";
import { CostExceeded, type Inputs } from "../cel/language/run.ts";
import { CelError, NO_OVERLOAD, Optional, type Value } from "../cel/language/values.ts";
import { isInteger } from "../codec/integer.ts";
import { equalTrees } from "../codec/json-tree.ts";
import { runWithoutPauses, type Steps } from "../steps.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { type CompiledRule, RuleCompiler } from "./compile-rule.ts";
import { type DeclaredSchema, declaredSchema, schemaTypeProvider } from "./declared-schema.ts";
import { previousItemFinder } from "./previous-items.ts";
import { schemaValue } from "./schema-values.ts";
import type { StructuralNode } from "./structural-node.ts";

/** Maximum cost of one evaluation (PerCallLimit). */
const MAX_CALL_COST = 1_000_000;
/** Maximum cost of all rules for one object (RuntimeCELCostBudget). */
const BUDGET = 10_000_000;
const MAX_MESSAGE_BYTES = 5 * 1024;

/** The rules of a value and of everything below it. Undefined if there are none. */
interface RuleNode {
  readonly schema: DeclaredSchema;
  readonly rules: readonly CompiledRule[];
  readonly properties: ReadonlyMap<string, RuleNode>;
  readonly items: RuleNode | undefined;
}

export class ValidationRules {
  readonly #root: RuleNode | undefined;

  /**
   * If `isObject` is true, the value has `apiVersion`, `kind` and `metadata`, even if the schema
   * omits them.
   */
  constructor(root: StructuralNode, isObject: boolean = true) {
    const schema = root.hasRules ? declaredSchema(root, "selfType", isObject) : undefined;
    this.#root = schema && buildRuleNode(schema, schemaTypeProvider(schema));
  }

  get isEmpty(): boolean {
    return this.#root === undefined;
  }

  /** Checks a value. `before` is its previous value in an update, and `path` its place in the object. */
  check(value: unknown, before: unknown, errors: FieldErrors, path: string = ""): void {
    runWithoutPauses(this.checkInSteps({ now: value, before }, errors, path));
  }

  /** Like `check()`, with a step for each rule and value. */
  *checkInSteps({ now, before }: ValueAndPrevious, errors: FieldErrors, path: string = ""): Steps {
    if (!this.#root) return;
    const match = before === undefined ? undefined : { now, before };
    yield* new RuleEvaluator(errors).check(now, this.#root, { path, match, above: undefined });
  }
}

function buildRuleNode(schema: DeclaredSchema, types: TypeProvider): RuleNode | undefined {
  if (!schema.node.hasRules) return undefined;
  const { "x-kubernetes-validations": rules = [] } = schema.node.props;
  const properties = new Map(
    [...schema.fields.values()].flatMap(({ name, schema: inner }) => {
      const node = buildRuleNode(inner, types);
      return node ? [[name, node] as const] : [];
    }),
  );
  const items = schema.items && buildRuleNode(schema.items, types);
  let compiled: readonly CompiledRule[] | undefined;
  const compile = (): readonly CompiledRule[] => {
    const written = rules.filter(({ rule }) => rule.trim() !== "");
    if (written.length === 0) return [];
    const compiler = new RuleCompiler(schema, types);
    return written.map((rule) => compiler.compile(rule));
  };
  return {
    schema,
    // Compiled on demand, because most objects use only a few of their possible fields.
    get rules() {
      return (compiled ??= compile());
    },
    properties,
    items,
  };
}

/** A value and its previous value. */
interface ValueAndPrevious {
  readonly now: unknown;
  readonly before: unknown;
}

interface FieldContext {
  readonly path: string;
  /** Undefined if the previous value cannot be determined. */
  readonly match: ValueAndPrevious | undefined;
  /** The nearest enclosing value whose previous value is known. */
  readonly above: ValueAndPrevious | undefined;
}

/** Thrown to skip all remaining rules. */
class BudgetExceededError extends Error {}

class RuleEvaluator {
  readonly #errors: FieldErrors;
  #budget = BUDGET;

  constructor(errors: FieldErrors) {
    this.#errors = errors;
  }

  *check(value: unknown, root: RuleNode, place: FieldContext): Steps {
    try {
      yield* this.#checkValue(value, root, place);
    } catch (error) {
      if (!(error instanceof BudgetExceededError)) throw error;
    }
  }

  *#checkValue(value: unknown, node: RuleNode, place: FieldContext): Steps {
    if (value === null || value === undefined) return;
    if (node.rules.length > 0) yield* this.#checkRules(value, node, place);
    const { path, match } = place;
    const above = match ?? place.above;
    if (Array.isArray(value) && node.items) {
      const before = previousItemFinder(node.schema.node.props, match && { value: match.before });
      for (const [i, item] of value.entries()) {
        const was = before(item);
        const inner = was && { now: item as unknown, before: was.value };
        yield* this.#checkValue(item, node.items, { path: `${path}[${i}]`, match: inner, above });
      }
    } else if (isRecord(value)) {
      for (const [name, field] of Object.entries(value)) {
        const named = node.properties.get(name);
        const inner = named ?? node.items;
        if (!inner) continue;
        const old =
          isRecord(match?.before) && Object.hasOwn(match.before, name) ? match.before : undefined;
        const below = named ? (path === "" ? name : `${path}.${name}`) : `${path}[${name}]`;
        const was = old && { now: field, before: old[name] };
        yield* this.#checkValue(field, inner, { path: below, match: was, above });
      }
    }
  }

  *#checkRules(value: unknown, { schema, rules }: RuleNode, place: FieldContext): Steps {
    const { match } = place;
    const self = schemaValue(value, schema);
    const was = match?.before ?? undefined;
    const oldSelf = was === undefined ? undefined : schemaValue(was, schema);
    for (const compiled of rules) {
      const isOptional = compiled.rule.optionalOldSelf === true;
      // A rule that uses the previous value is skipped if there is no previous value.
      if (compiled.usesOldSelf && oldSelf === undefined && !isOptional) continue;
      const old = isOptional
        ? oldSelf === undefined
          ? Optional.none
          : new Optional(oldSelf)
        : oldSelf;
      this.#checkRule(value, compiled, {
        place,
        inputs: old === undefined ? { self } : { self, oldSelf: old },
      });
      yield;
    }
  }

  #checkRule(
    value: unknown,
    compiled: CompiledRule,
    { place, inputs }: { readonly place: FieldContext; readonly inputs: Inputs },
  ): void {
    const { rule, program, error } = compiled;
    const path = place.path === "" ? "<nil>" : place.path;
    const type = typeText(value);
    const stop = (why: string): never => {
      this.#errors.invalid(path, type, why);
      throw new BudgetExceededError();
    };
    if (!program) return this.#errors.invalid(path, type, `rule compile error: ${error}`);
    const name = (rule.message ?? "").trim() || rule.rule.trim();
    let result: Value;
    try {
      result = this.#evaluate(program, inputs);
    } catch (error) {
      if (!(error instanceof CostExceeded)) throw error;
      return stop(
        `'${error.message}': no further validation rules will be run due to call cost exceeds limit for rule: ${name}`,
      );
    }
    if (this.#budget < 0)
      return stop(
        "validation failed due to running out of cost budget, no further validation rules will be run",
      );
    if (result === true) return undefined;
    if (result instanceof CelError) {
      const why = result.message.startsWith(NO_OVERLOAD.message)
        ? `'${result.message}': call arguments did not match a supported operator, function or macro signature for rule: ${name}`
        : `${result.message} evaluating rule: ${name}`;
      return this.#errors.invalid(path, type, why);
    }
    // An unchanged value may keep violating a rule, unless the rule is a transition rule.
    const known = place.match ?? place.above;
    if (!compiled.usesOldSelf && known && equalTrees(known.now, known.before)) return undefined;
    const message =
      this.#evaluateMessage(compiled, inputs) ??
      ((rule.message ?? "").trim() || `failed rule: ${name}`);
    return this.#reportViolation(value, compiled, { path: place.path, message });
  }

  #evaluate(program: Program, inputs: Inputs): Value {
    const { value, cost } = program.evaluate(inputs, MAX_CALL_COST);
    this.#budget -= cost;
    return value;
  }

  /** Evaluates `messageExpression`. Returns undefined if the result is not displayable text. */
  #evaluateMessage({ message }: CompiledRule, inputs: Inputs): string | undefined {
    if (!message?.program) return undefined;
    try {
      const value = this.#evaluate(message.program, inputs);
      const text = typeof value === "string" ? value.trim() : "";
      return text === "" || text.length > MAX_MESSAGE_BYTES || text.includes("\n")
        ? undefined
        : text;
    } catch (error) {
      if (error instanceof CostExceeded) return undefined;
      throw error;
    }
  }

  #reportViolation(
    value: unknown,
    { rule, fieldPath }: CompiledRule,
    { path, message }: { readonly path: string; readonly message: string },
  ): void {
    const below = fieldPath === undefined ? "" : `${path === "" ? "" : "."}${fieldPath}`;
    const at = `${path}${below}` || "<nil>";
    const isShown = typeof value !== "object";
    if (rule.reason === "FieldValueForbidden") this.#errors.forbidden(at, message);
    else if (rule.reason === "FieldValueRequired") this.#errors.required(at, message);
    else if (rule.reason === "FieldValueDuplicate") {
      if (isShown) this.#errors.duplicate(at, value);
      else this.#errors.duplicateWithoutValue(at);
    } else if (isShown) this.#errors.invalid(at, value, message);
    else this.#errors.invalidWithoutValue(at, message);
  }
}

function typeText(value: unknown): string {
  if (Array.isArray(value)) return "array";
  if (isInteger(value)) return "integer";
  return typeof value;
}
