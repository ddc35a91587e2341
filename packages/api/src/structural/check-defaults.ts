/**
 * Validates each default against its own schema. An invalid default would block the creation of
 * every object that uses it.
 */
import { equalTrees } from "../codec/json-tree.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { ValidationRules } from "./cel-validation-rules.ts";
import { pruneDefault } from "./prune.ts";
import { hasDefault, type StructuralNode } from "./structural-node.ts";
import { checkUniqueItems } from "./unique-items.ts";
import { checkValue, ValueRules } from "./value-rules.ts";

export function checkDefaults(node: StructuralNode, path: string, errors: FieldErrors): void {
  if (!node.hasDefaults) return;
  if (hasDefault(node.props)) {
    const { default: value } = node.props;
    const at = `${path}.default`;
    if (equalTrees(pruneDefault(value, node), value)) {
      const own = new FieldErrors();
      const place = { path: "", before: undefined };
      for (const error of checkValue(value, new ValueRules(node.props), place).errors)
        error.addTo(own);
      for (const { field = "", ...cause } of own.causes)
        errors.causes.push({ ...cause, field: field === "<nil>" ? at : `${at}.${field}` });
      checkUniqueItems(value, node, { path: at, errors });
    } else errors.invalid(at, value, "must not have unknown fields");
  }
  forEachChildSchema(node, path, (inner, below) => checkDefaults(inner, below, errors));
}

/** Checks defaults against `x-kubernetes-validations`. All rules must have compiled. */
export function checkDefaultsByRules(
  node: StructuralNode,
  path: string,
  errors: FieldErrors,
): void {
  if (!node.hasDefaults) return;
  const { default: value } = node.props;
  if (hasDefault(node.props))
    new ValidationRules(node, node.isEmbedded).check(value, undefined, errors, `${path}.default`);
  forEachChildSchema(node, path, (inner, below) => checkDefaultsByRules(inner, below, errors));
}

function forEachChildSchema(
  { properties, additional, items }: StructuralNode,
  path: string,
  visit: (node: StructuralNode, path: string) => void,
): void {
  for (const [name, inner] of properties) visit(inner, `${path}.properties[${name}]`);
  if (additional) visit(additional, `${path}.additionalProperties`);
  if (items) visit(items, `${path}.items`);
}
