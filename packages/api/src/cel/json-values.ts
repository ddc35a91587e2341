/**
 * Wraps JSON as CEL values without copying it. Only the parts that an expression reads are
 * converted.
 */
import { isRecord } from "@sagong/base";
import { integerOf, isInteger } from "../codec/integer.ts";
import type { Tree } from "../codec/json-tree.ts";
import { keyOf, MapValue, type Value } from "./language/values.ts";

/** Converts JSON to a CEL value. Whole numbers become ints, not doubles; objects become maps. */
export function jsonValue(json: unknown): Value {
  if (typeof json === "number") return isInteger(json) ? BigInt(json) : json;
  if (typeof json === "bigint") return json;
  if (typeof json === "string" || typeof json === "boolean") return json;
  if (Array.isArray(json)) return json.map(jsonValue);
  return isRecord(json) ? new JsonMap(json) : null;
}

class JsonMap extends MapValue {
  readonly #tree: Tree;

  constructor(tree: Tree) {
    super();
    this.#tree = tree;
  }

  get size(): number {
    return Object.keys(this.#tree).length;
  }

  get(key: Value): Value | undefined {
    if (typeof key !== "string" || !Object.hasOwn(this.#tree, key)) return undefined;
    const json = this.#tree[key];
    return json === undefined ? undefined : jsonValue(json);
  }

  keys(): Iterable<Value> {
    return Object.keys(this.#tree).filter((key) => this.#tree[key] !== undefined);
  }
}

/** Converts a CEL value to JSON. Undefined if JSON has no equivalent. */
export function jsonOf(value: Value): unknown {
  if (typeof value === "bigint") return integerOf(value);
  if (Array.isArray(value)) return value.map(jsonOf);
  if (value instanceof MapValue)
    return Object.fromEntries(
      [...value.keys()].map((key) => [String(keyOf(key)), jsonOf(value.get(key) ?? null)]),
    );
  return value === null || typeof value !== "object" ? value : undefined;
}
