/**
 * Validates objects inside of an object (`x-kubernetes-embedded-resource`): they need a kind, a
 * version and valid metadata.
 */
import { isRecord } from "@sagong/base";
import type { Tree } from "../codec/json-tree.ts";
import type { ObjectMeta } from "../gen/meta-v1.ts";
import { dns1035LabelErrors } from "../meta/names.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { validateMeta } from "../validation/validate-meta.ts";
import { OBJECT_META } from "./object-meta.ts";
import type { StructuralNode } from "./structural-node.ts";
import { checkValue, ValueRules } from "./value-rules.ts";

const META_RULES = new ValueRules(OBJECT_META.props);

export function checkEmbeddedObjects(
  value: unknown,
  node: StructuralNode | undefined,
  { path, errors }: { readonly path: string; readonly errors: FieldErrors },
): void {
  if (!node) return;
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries())
      checkEmbeddedObjects(item, node.items, { path: `${path}[${i}]`, errors });
  } else if (isRecord(value)) {
    if (node.isEmbedded) checkObject(value, path, errors);
    for (const [name, field] of Object.entries(value)) {
      const named = node.properties.get(name);
      const below = named ? (path === "" ? name : `${path}.${name}`) : `${path}[${name}]`;
      checkEmbeddedObjects(field, named ?? node.additional, { path: below, errors });
    }
  }
}

function checkObject(object: Tree, path: string, errors: FieldErrors): void {
  for (const field of ["apiVersion", "kind"]) {
    const value = object[field];
    const at = `${path}.${field}`;
    if (value === undefined) errors.required(at);
    else if (typeof value !== "string") errors.invalid(at, value, "must be a string");
    else if (value === "") errors.invalid(at, value, "must not be empty");
    else if (field === "apiVersion" && value.split("/").length > 2)
      errors.invalid(at, value, `unexpected GroupVersion string: ${value}`);
    else if (field === "kind") checkKind(value, at, errors);
  }
  if (object["metadata"] !== undefined) checkMeta(object["metadata"], path, errors);
}

function checkKind(kind: string, at: string, errors: FieldErrors): void {
  const wrong = dns1035LabelErrors(kind.toLowerCase());
  if (wrong.length === 0) return;
  const why = `may have mixed case, but should otherwise match: ${wrong.join(",")}`;
  errors.invalid(at, kind, why);
}

function checkMeta(metadata: unknown, path: string, errors: FieldErrors): void {
  const place = { path: `${path}.metadata`, before: undefined };
  const wrong = checkValue(metadata, META_RULES, place).errors;
  for (const error of wrong) error.addTo(errors);
  if (wrong.length > 0) return;
  const own = new FieldErrors();
  // The types have been checked above. The name is optional here.
  const meta = { name: "unnamed", ...(metadata as ObjectMeta) };
  validateMeta(meta, own, { namespaced: true, nameForm: "path-segment", anyFinalizer: true });
  errors.causes.push(...own.causes.map((one) => ({ ...one, field: `${path}.${one.field}` })));
}
