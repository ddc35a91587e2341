/**
 * Encodes objects as Kubernetes' protobuf, the counterpart of decode-protobuf.ts. Works for every
 * type, by the schema's field numbers. Unknown fields and nulls are omitted, because Go's types
 * have no place for them.
 */
import { writeJson } from "./json.ts";
import { Writer } from "@sagong/rpc/message";
import { isListType, type Schema, type TypeRef } from "../schema/schema.ts";
import { decodeBase64 } from "./base64.ts";
import { escapeHtmlCharacters } from "./json-text.ts";
import {
  ALTERNATIVES,
  type AlternativeLayout,
  layoutOf,
  type MessageLayout,
  shortName,
} from "./message-layout.ts";

/** The prefix of every body: `k8s\0`. */
const MAGIC = Uint8Array.of(0x6b, 0x38, 0x73, 0x00);

export interface ObjectType {
  readonly apiVersion: string;
  readonly kind: string;
}

/** Encodes the object's own message, without its kind, as in the items of a list. */
export function encodeMessage(schema: Schema, typeName: string, value: object): Uint8Array {
  const writer = new Writer();
  try {
    // Every object can be read as a Tree.
    new Encoder(schema, writer).fields(layoutOf(schema, typeName), value as Tree);
    return writer.finish();
  } catch (error) {
    writer.abandon();
    throw error;
  }
}

/**
 * Returns the header that turns a message of `length` bytes into a complete body. The header is the
 * prefix plus the start of the runtime.Unknown.
 */
export function envelopeHeader({ apiVersion, kind }: ObjectType, length: number): Uint8Array {
  const writer = new Writer();
  for (const byte of MAGIC) writer.uint32(byte);
  writer.uint32(tagOf(1, 2));
  writer.packed(() => {
    writer.uint32(tagOf(1, 2));
    writer.string(apiVersion);
    writer.uint32(tagOf(2, 2));
    writer.string(kind);
  });
  writer.uint32(tagOf(2, 2));
  writer.uint32(length);
  return writer.finish();
}

/** The bytes before a nested message or a bytes field: its field number and length. */
export function fieldHeader(number: number, length: number): Uint8Array {
  const writer = new Writer();
  writer.uint32(tagOf(number, 2));
  writer.uint32(length);
  return writer.finish();
}

type Tree = Readonly<Record<string, unknown>>;

class Encoder {
  readonly #schema: Schema;
  readonly #writer: Writer;

  constructor(schema: Schema, writer: Writer) {
    this.#schema = schema;
    this.#writer = writer;
  }

  fields(layout: MessageLayout | undefined, tree: Tree): void {
    if (!layout) return;
    const { numbers, byNumber, dissolved, dissolvedIn } = layout;
    let inner: Set<number> | undefined;
    for (const name of Object.keys(tree)) {
      const value = tree[name];
      if (value === undefined || value === null) continue;
      const number = numbers.get(name);
      if (number !== undefined) {
        const type = byNumber.get(number)?.facts.type;
        if (type !== undefined) this.#writeField(number, type, value);
        continue;
      }
      const holder = dissolvedIn.get(name);
      if (holder !== undefined) (inner ??= new Set()).add(holder);
    }
    for (const number of inner ?? [])
      this.#writeNested(number, () => this.fields(dissolved.get(number), tree));
  }

  #writeField(number: number, type: TypeRef, value: unknown): void {
    if (typeof type === "string") return this.#writeValue(number, type, value);
    if (isListType(type)) {
      // The schema declares a list.
      for (const item of value as readonly unknown[]) this.#writeValue(number, type[0], item ?? {});
      return;
    }
    const map = value as Tree; // The schema declares a map.
    for (const key of Object.keys(map)) {
      this.#writeNested(number, () => {
        this.#writeValue(1, "string", key);
        const entry = map[key];
        if (entry !== undefined && entry !== null) this.#writeValue(2, type["*"], entry);
      });
    }
  }

  #writeNested(number: number, write: () => void): void {
    this.#writer.uint32(tagOf(number, 2));
    this.#writer.packed(write);
  }

  #writeValue(number: number, type: TypeRef, value: unknown): void {
    const writer = this.#writer;
    // A list inside a map is wrapped in its own message, as field 1 (`extra` in authentication).
    if (typeof type !== "string")
      return this.#writeNested(number, () => this.#writeField(1, type, value));
    switch (type) {
      case "string":
        writer.uint32(tagOf(number, 2));
        return writer.string(String(value));
      case "string:byte":
        writer.uint32(tagOf(number, 2));
        return writer.bytes(decodeBase64(String(value)));
      case "boolean":
        writer.uint32(tagOf(number, 0));
        return writer.bool(value === true);
      case "integer":
      case "integer:int32":
      case "integer:int64":
        writer.uint32(tagOf(number, 0));
        return typeof value === "bigint" ? writer.int64Big(value) : writer.int64(Number(value));
      case "number:double":
        writer.uint32(tagOf(number, 1));
        return writer.double(Number(value));
      default:
        return this.#writeNested(number, () => this.#writeNamedType(type, value));
    }
  }

  /** Writes a value of a named type. Some of these are scalars in JSON, or can be any JSON. */
  #writeNamedType(type: string, value: unknown): void {
    const short = shortName(type);
    switch (short) {
      case "Quantity":
        return this.#writeValue(1, "string", value);
      case "IntOrString": {
        const isText = typeof value === "string";
        this.#writeValue(1, "integer", isText ? 1 : 0);
        return this.#writeValue(isText ? 3 : 2, isText ? "string" : "integer", value);
      }
      case "Time":
      case "MicroTime": {
        const text = String(value);
        this.#writeValue(1, "integer", Math.floor(Date.parse(text) / 1_000));
        const [, fraction] = /\.(\d+)/.exec(text) ?? [];
        if (fraction) this.#writeValue(2, "integer", Number(fraction.slice(0, 9).padEnd(9, "0")));
        return;
      }
      case "FieldsV1":
      case "JSON":
      case "RawExtension":
        // Clients compare the data of a controller revision byte for byte with Go's output.
        return this.#writeValue(1, "string", escapeHtmlCharacters(writeJson(value)));
      default: {
        const alternative = ALTERNATIVES.get(short);
        if (alternative) return this.#writeAlternative(alternative, value);
        this.fields(layoutOf(this.#schema, type), value as Tree); // The schema declares a message.
      }
    }
  }

  #writeAlternative(layout: AlternativeLayout, value: unknown): void {
    const { schema, schemaType, allows, items, itemType } = layout;
    const isSchema = typeof value === "object" && !Array.isArray(value);
    // A schema implies `allows: true`.
    if (allows !== undefined) this.#writeValue(allows, "boolean", isSchema || value);
    if (isSchema) this.#writeValue(schema, schemaType, value);
    else if (items !== undefined && itemType !== undefined)
      this.#writeField(items, [itemType], value);
  }
}

/**
 * The tag of a field. Wire types of protobuf: 0 a varint, 1 eight bytes, 2 a length followed by
 * that many bytes.
 */
function tagOf(number: number, wireType: 0 | 1 | 2): number {
  return (number << 3) | wireType;
}
