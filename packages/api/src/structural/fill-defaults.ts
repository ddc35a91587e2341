/**
 * Fills in a schema's defaults (k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting). A
 * default replaces a missing field, or a null that the schema does not allow. A default value is
 * itself completed only with defaults from its own schema.
 */
import { isRecord } from "@sagong/base";
import type { Tree } from "../codec/json-tree.ts";
import { hasDefault, type StructuralNode } from "./structural-node.ts";

/**
 * Returns the completed value. Unchanged parts are not copied, and each default value is shared by
 * all its uses.
 */
export function fillDefaults(value: unknown, node: StructuralNode | undefined): unknown {
  if (!node?.hasDefaults) return value;
  if (isRecord(value)) return fillFields(value, node);
  if (!Array.isArray(value)) return value;
  const { items } = node;
  const filled = value.map((item) => fillFieldDefaults(item, items));
  return filled.some((item, i) => item !== value[i]) ? filled : value;
}

function fillFields(value: Tree, node: StructuralNode): Tree {
  let changed: Map<string, unknown> | undefined;
  for (const [name, inner] of node.properties)
    if (hasDefault(inner.props) && !Object.hasOwn(value, name))
      (changed ??= new Map()).set(name, defaultOf(inner));
  for (const name of Object.keys(value)) {
    const filled = fillFieldDefaults(value[name], node.properties.get(name) ?? node.additional);
    if (filled !== value[name]) (changed ??= new Map()).set(name, filled);
  }
  return changed ? Object.fromEntries([...Object.entries(value), ...changed]) : value;
}

/**
 * Fills in the defaults of a field. A null that the schema does not allow is replaced by the
 * default, too.
 */
function fillFieldDefaults(value: unknown, node: StructuralNode | undefined): unknown {
  const isMissing =
    value === null && node && node.props.nullable !== true && hasDefault(node.props);
  return isMissing ? defaultOf(node) : fillDefaults(value, node);
}

const DEFAULTS = new WeakMap<StructuralNode, unknown>();

/** Returns the default value, with its nested defaults filled in once. */
function defaultOf(node: StructuralNode): unknown {
  if (!DEFAULTS.has(node)) DEFAULTS.set(node, fillDefaults(node.props.default, node));
  return DEFAULTS.get(node);
}
