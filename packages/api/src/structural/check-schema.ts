/** Validates the schema of a CustomResourceDefinition. */
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkDefaults, checkDefaultsByRules } from "./check-defaults.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { RuleCostChecker } from "./rule-costs.ts";
import { checkSchemaRules } from "./schema-rules.ts";
import { checkStructure } from "./check-structure.ts";
import { structuralNode } from "./structural-node.ts";

/**
 * Checks the schema. `path` is its place: `spec.versions[0].schema.openAPIV3Schema`. This can take
 * long for a large schema, so the generator yields where other work can run.
 */
export function* checkSchema(
  props: JSONSchemaProps,
  path: string,
  errors: FieldErrors,
): Generator<undefined, void> {
  const before = errors.causes.length;
  const isSound = (): boolean => errors.causes.length === before;
  checkStructure(props, path, errors);
  yield;
  const root = structuralNode(props);
  if (isSound()) checkDefaults(root, path, errors);
  yield;
  checkSchemaRules(props, { path, errors, isRoot: true });
  yield;
  // Expressions are checked only if the schema is valid, because they need its types.
  if (isSound()) yield* new RuleCostChecker(errors).check(root, path);
  yield;
  if (isSound()) checkDefaultsByRules(root, path, errors);
}
