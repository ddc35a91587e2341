/** Checks for duplicate values in sets and for duplicate keys in keyed lists. */
import { isRecord } from "@sagong/base";
import { writeJson } from "../codec/json.ts";
import { sortFields } from "../codec/json-text.ts";
import type { Tree } from "../codec/json-tree.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import type { StructuralNode } from "./structural-node.ts";

export function checkUniqueItems(
  value: unknown,
  node: StructuralNode | undefined,
  { path, errors }: { readonly path: string; readonly errors: FieldErrors },
): void {
  if (!node) return;
  if (Array.isArray(value)) {
    const { "x-kubernetes-list-type": type, "x-kubernetes-list-map-keys": keys = [] } = node.props;
    if (type === "set") checkUniqueSetItems(value, { path, errors });
    if (type === "map") checkUniqueMapKeys(value, keys, { path, errors });
    for (const [i, item] of value.entries())
      checkUniqueItems(item, node.items, { path: `${path}[${i}]`, errors });
  } else if (isRecord(value)) {
    for (const [name, field] of Object.entries(value)) {
      const named = node.properties.get(name);
      const below = named ? (path === "" ? name : `${path}.${name}`) : `${path}[${name}]`;
      checkUniqueItems(field, named ?? node.additional, { path: below, errors });
    }
  }
}

interface FieldContext {
  readonly path: string;
  readonly errors: FieldErrors;
}

function checkUniqueMapKeys(
  list: readonly unknown[],
  keys: readonly string[],
  { path, errors }: FieldContext,
): void {
  const wrong = list.findIndex((item) => item !== null && !isRecord(item));
  if (wrong !== -1) {
    const why = "must be an object for an array of list-type map";
    errors.invalid(`${path}[${wrong}]`, list[wrong], why);
    return;
  }
  const keysOf = (item: Tree | null): Tree =>
    Object.fromEntries(
      keys.flatMap((key) => (item && Object.hasOwn(item, key) ? [[key, item[key]]] : [])),
    );
  const found = list.map((item) => keysOf(item as Tree | null)); // Type checked above.
  checkUniqueSetItems(found, { path, errors });
}

/** Each duplicate is reported once. */
function checkUniqueSetItems(list: readonly unknown[], { path, errors }: FieldContext): void {
  const times = new Map<string, number>();
  for (const [i, item] of list.entries()) {
    const text = canonicalText(item);
    const before = times.get(text) ?? 0;
    times.set(text, before + 1);
    if (before === 1) errors.duplicate(`${path}[${i}]`, item);
  }
}

/** Equal values have equal texts, whatever the order of their fields. */
function canonicalText(value: unknown): string {
  return writeJson(sortFields(value));
}
