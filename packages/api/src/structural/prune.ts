/**
 * Removes fields that the schema does not have
 * (k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning). Unchanged parts are not copied.
 */
import { isRecord } from "@sagong/base";
import type { Tree } from "../codec/json-tree.ts";
import { OBJECT_META } from "./object-meta.ts";
import { hasDefault, META_FIELDS, type StructuralNode } from "./structural-node.ts";

/** The fallback for values without a schema. It keeps scalars and removes all fields. */
const NOTHING: StructuralNode = {
  props: {},
  properties: new Map(),
  additional: undefined,
  items: undefined,
  keepsUnknown: false,
  isEmbedded: false,
  hasDefaults: false,
  hasRules: false,
};

export interface PruneResult {
  readonly value: unknown;
  /** Paths of the removed fields, sorted. */
  readonly unknown: readonly string[];
}

export function prune(value: unknown, root: StructuralNode): PruneResult {
  const unknown: string[] = [];
  const pruned = pruneValue(value, { ...root, isEmbedded: true }, { path: "", unknown });
  return { value: pruned, unknown: unknown.toSorted() };
}

interface PruneContext {
  readonly path: string;
  readonly unknown: string[];
  /** True if an enclosing object keeps unknown fields. */
  readonly isKept?: boolean;
}

function pruneValue(value: unknown, node: StructuralNode, place: PruneContext): unknown {
  const isKept = place.isKept || node.keepsUnknown;
  if (isRecord(value)) return pruneFields(value, node, { ...place, isKept });
  if (!Array.isArray(value)) return value;
  // If unknown fields are kept, a list without an item schema stays unchanged.
  if (isKept && !node.items) return value;
  const items = node.items ?? NOTHING;
  const { path, unknown } = place;
  const pruned = value.map((item, i) =>
    pruneValue(item, items, { path: `${path}[${i}]`, unknown, isKept }),
  );
  return pruned.some((item, i) => item !== value[i]) ? pruned : value;
}

function pruneFields(
  value: Tree,
  node: StructuralNode,
  { path, unknown, isKept = false }: PruneContext,
): Tree {
  let changed: Map<string, unknown> | undefined;
  for (const [name, field] of Object.entries(value)) {
    const place = { path: path === "" ? name : `${path}.${name}`, unknown };
    const inner = fieldSchemaOf(node, name);
    let pruned = field;
    if (inner === "own") continue;
    if (!inner) {
      if (isKept) continue;
      unknown.push(place.path);
      pruned = undefined;
    } else if (field === null && treatsNullAsMissing(inner)) pruned = undefined;
    else pruned = pruneValue(field, inner, place);
    if (pruned === field) continue;
    changed ??= new Map(Object.entries(value));
    if (pruned === undefined) changed.delete(name);
    else changed.set(name, pruned);
  }
  return changed ? Object.fromEntries(changed) : value;
}

/** The schema of a field. Returns `own` for a field that every Kubernetes object has. */
function fieldSchemaOf(node: StructuralNode, name: string): StructuralNode | "own" | undefined {
  if (node.isEmbedded && META_FIELDS.has(name)) return name === "metadata" ? OBJECT_META : "own";
  return node.properties.get(name) ?? node.additional;
}

/**
 * Whether a null means that the field is missing. False if the field can be null, or has a default
 * that replaces the null.
 */
function treatsNullAsMissing({ props }: StructuralNode): boolean {
  return props.nullable !== true && !hasDefault(props);
}

/** Prunes a part of an object. */
export function pruneDefault(value: unknown, node: StructuralNode): unknown {
  return pruneValue(value, node, { path: "", unknown: [] });
}
