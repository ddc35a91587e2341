/** Wraps JSON as CEL values, typed by a schema (schema/cel/values.go). */
import { isRecord } from "@sagong/base";
import { jsonValue } from "../cel/json-values.ts";
import type { CelType } from "../cel/language/types.ts";
import {
  CelError,
  MapValue,
  ObjectValue,
  UnorderedList,
  type Value,
} from "../cel/language/values.ts";
import { parseDuration, parseTimestamp } from "../cel/standard/times.ts";
import { decodeBase64 } from "../codec/base64.ts";
import { isInteger, isNumber } from "../codec/integer.ts";
import { equalTrees, type Tree } from "../codec/json-tree.ts";
import type { DeclaredSchema } from "./declared-schema.ts";

export function schemaValue(json: unknown, schema: DeclaredSchema): Value {
  if (json === null || json === undefined) return null;
  if (Array.isArray(json) && schema.items) return listValue(json, schema, schema.items);
  if (isRecord(json))
    return schema.items ? new SchemaMap(json, schema.items) : new SchemaObject(json, schema);
  if (typeof json === "string") return textValue(json, schema.type);
  if (isNumber(json))
    return schema.type.kind === "double" || !isInteger(json) ? Number(json) : BigInt(json);
  return typeof json === "boolean" ? json : null;
}

function textValue(text: string, { kind }: CelType): Value {
  if (kind === "duration") return parseDuration(text);
  if (kind === "bytes") return decodeBase64(text);
  if (kind !== "timestamp") return text;
  return parseTimestamp(text.includes("T") ? text : `${text}T00:00:00Z`);
}

/** Sets and lists with keys have no meaningful order. */
function listValue(
  json: readonly unknown[],
  { node }: DeclaredSchema,
  items: DeclaredSchema,
): Value {
  const values = json.map((item) => schemaValue(item, items));
  const { "x-kubernetes-list-type": type, "x-kubernetes-list-map-keys": keys = [] } = node.props;
  if (type === "set") return UnorderedList.with(values);
  if (type !== "map") return values;
  return UnorderedList.with(values, (item) =>
    keys.map((key) =>
      item instanceof ObjectValue && item.has(key) === true ? item.get(key) : null,
    ),
  );
}

class SchemaMap extends MapValue {
  readonly #tree: Tree;
  readonly #items: DeclaredSchema;

  constructor(tree: Tree, items: DeclaredSchema) {
    super();
    this.#tree = tree;
    this.#items = items;
  }

  get size(): number {
    return Object.keys(this.#tree).length;
  }

  get(key: Value): Value | undefined {
    if (typeof key !== "string" || !Object.hasOwn(this.#tree, key)) return undefined;
    return schemaValue(this.#tree[key], this.#items);
  }

  keys(): Iterable<Value> {
    return Object.keys(this.#tree);
  }
}

class SchemaObject extends ObjectValue {
  readonly type: CelType;
  readonly #tree: Tree;
  readonly #schema: DeclaredSchema;

  constructor(tree: Tree, schema: DeclaredSchema) {
    super();
    this.type = schema.type;
    this.#tree = tree;
    this.#schema = schema;
  }

  get isZero(): boolean {
    return Object.keys(this.#tree).length === 0;
  }

  get(name: string): Value {
    const field = this.#schema.fields.get(name);
    const json = field && this.#tree[field.name];
    // Rules treat a field that is null as missing. Items of lists and maps can be null.
    if (!field || json === undefined || json === null) return new CelError(`no such key: ${name}`);
    return schemaValue(json, field.schema);
  }

  has(name: string): boolean {
    const field = this.#schema.fields.get(name);
    const json = field && this.#tree[field.name];
    return json !== undefined && json !== null;
  }

  override content(): Value {
    return jsonValue(this.#tree);
  }

  equals(other: ObjectValue): boolean {
    return other instanceof SchemaObject && equalTrees(this.#tree, other.#tree);
  }
}
