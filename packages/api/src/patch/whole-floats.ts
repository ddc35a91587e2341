/**
 * Tracks whole numbers written as floats, such as `1.0`, from a JSON patch into the patched object.
 * Go's decoder refuses them in integer fields. During the patch, a symbol stands in for each such
 * number.
 */
import { isRecord } from "@sagong/base";
import { numberOf } from "../codec/integer.ts";
import { childPath, type WholeFloats } from "../codec/json-parser.ts";

/** Replaces each whole float with a symbol. Equal texts get the same symbol. */
export function markWholeFloats(tree: unknown, wholeFloats: WholeFloats): unknown {
  const symbols = new Map([...wholeFloats.values()].map((text) => [text, Symbol(text)]));
  return mapLeaves(tree, (leaf, path) =>
    typeof leaf === "string" ? leaf : (symbols.get(wholeFloats.get(path) ?? "") ?? leaf),
  );
}

/** Replaces the symbols with their numbers, and returns the new paths of the numbers. */
export function unmarkWholeFloats(tree: unknown): {
  readonly value: unknown;
  readonly wholeFloats: WholeFloats;
} {
  const wholeFloats = new Map<string, string>();
  const value = mapLeaves(tree, (leaf, path) => {
    if (typeof leaf !== "symbol") return leaf;
    const text = leaf.description ?? "";
    wholeFloats.set(path, text);
    return numberOf(text);
  });
  return { value, wholeFloats };
}

/** Replaces the values that are neither objects nor lists. Unchanged parts keep their identity. */
function mapLeaves(
  value: unknown,
  replace: (leaf: unknown, path: string) => unknown,
  path?: string,
): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item, i) => mapLeaves(item, replace, childPath(path, i)));
    return items.some((item, i) => item !== value[i]) ? items : value;
  }
  if (!isRecord(value)) return replace(value, path ?? "");
  const entries = Object.entries(value).map(
    ([key, item]) => [key, mapLeaves(item, replace, childPath(path, key))] as const,
  );
  return entries.some(([key, item]) => item !== value[key]) ? Object.fromEntries(entries) : value;
}
