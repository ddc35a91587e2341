/**
 * Decodes Kubernetes' protobuf bodies. A body is `k8s\0` followed by a runtime.Unknown, which holds
 * the kind and the object's message. The decoder uses the schema's field numbers, so it works for
 * every type. It returns the same tree as the object's JSON.
 */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { MessageDecodeError, Reader } from "@sagong/rpc/message";
import { badRequest } from "../api-status.ts";
import { MAX_BODY_VALUES, tooManyError } from "../limits.ts";
import { timeText } from "../meta/time-text.ts";
import { isListType, type Schema, type TypeRef } from "../schema/schema.ts";
import { checkJsonBytes } from "./check-size.ts";
import {
  ALTERNATIVES,
  type AlternativeLayout,
  type LayoutField,
  layoutOf,
  type MessageLayout,
  shortName,
} from "./message-layout.ts";
import { JsonSyntaxError } from "./json-parser.ts";
import { parseJson } from "./parse-json.ts";

export interface ProtobufBody {
  readonly apiVersion: string;
  readonly kind: string;
  /** The type's name in the schema. */
  readonly typeName: string;
  readonly value: Readonly<Record<string, unknown>>;
}

const MAGIC = [0x6b, 0x38, 0x73, 0x00];
const MAX_DEPTH = 100;

/**
 * Decodes a body. If the schema lacks the body's version, `readAs` returns the version to decode it
 * as. Malformed bytes throw `ApiError` BadRequest with the kind and the offset.
 */
export function decodeProtobuf(
  schema: Schema,
  bytes: Uint8Array,
  readAs: (type: { readonly apiVersion: string; readonly kind: string }) => string = (type) =>
    type.apiVersion,
): ProtobufBody {
  return decode(schema, bytes, { readAs, isLimited: false });
}

/**
 * Like `decodeProtobuf()`, for a request body. Also throws `ApiError` if the body exceeds a limit.
 */
export function decodeProtobufBody(schema: Schema, bytes: Uint8Array): ProtobufBody {
  return decode(schema, bytes, { readAs: (type) => type.apiVersion, isLimited: true });
}

function decode(
  schema: Schema,
  bytes: Uint8Array,
  {
    readAs,
    isLimited,
  }: { readonly readAs: (type: Envelope) => string; readonly isLimited: boolean },
): ProtobufBody {
  if (!MAGIC.every((byte, i) => bytes[i] === byte)) {
    throw badRequest("the protobuf body does not begin with Kubernetes' prefix k8s\\0");
  }
  const envelope = readEnvelope(bytes.subarray(MAGIC.length));
  const { apiVersion, kind, raw } = envelope;
  const known = readAs(envelope);
  const [group, version] = known.includes("/") ? known.split("/", 2) : ["", known];
  const typeName = schema.typeNameOf({ group: group ?? "", version: version ?? "", kind });
  if (typeName === undefined) {
    throw badRequest(`no kind "${kind}" is registered for version "${apiVersion}"`);
  }
  const reader = new Reader(raw);
  try {
    const value = new Decoder(schema, reader, isLimited).message(typeName, raw.length);
    return { apiVersion, kind, typeName, value: { ...value, apiVersion, kind } };
  } catch (error) {
    if (!(error instanceof MessageDecodeError)) throw error;
    throw badRequest(
      `the protobuf body of ${kind} is malformed at offset ${reader.position} of ${raw.length}: ${error.message}`,
    );
  }
}

interface Envelope {
  readonly apiVersion: string;
  readonly kind: string;
  readonly raw: Uint8Array;
}

function readEnvelope(bytes: Uint8Array): Envelope {
  const reader = new Reader(bytes);
  let [apiVersion, kind] = ["", ""];
  let raw: Uint8Array = new Uint8Array(0);
  try {
    while (reader.position < bytes.length) {
      const tag = reader.tag();
      if (tag === 10) {
        const inner = new Reader(reader.bytes());
        while (inner.remaining > 0) {
          const field = inner.tag();
          if (field === 10) apiVersion = inner.string();
          else if (field === 18) kind = inner.string();
          else inner.skip(field);
        }
      } else if (tag === 18) raw = reader.bytes();
      else reader.skip(tag);
    }
  } catch (error) {
    if (!(error instanceof MessageDecodeError)) throw error;
    throw badRequest(
      `the protobuf envelope is malformed at offset ${reader.position}: ${error.message}`,
    );
  }
  return { apiVersion, kind, raw };
}

type Tree = Record<string, unknown>;

class Decoder {
  readonly #schema: Schema;
  readonly #reader: Reader;
  readonly #isLimited: boolean;
  #depth = 0;
  #values = 0;

  constructor(schema: Schema, reader: Reader, isLimited: boolean) {
    this.#isLimited = isLimited;
    this.#schema = schema;
    this.#reader = reader;
  }

  message(typeName: string, end: number): Tree {
    const layout = layoutOf(this.#schema, typeName);
    if (!layout) throw new MessageDecodeError(`type ${typeName} is no message`);
    if (++this.#depth > MAX_DEPTH)
      throw new MessageDecodeError(`messages nested more than ${MAX_DEPTH} deep`);
    const tree: Tree = {};
    this.#count(1);
    this.#readFields(tree, end, layout);
    this.#depth--;
    return tree;
  }

  /**
   * Counts messages, list items and map entries. Scalar fields are not counted, because they are
   * few and often empty.
   */
  #count(values: number): void {
    this.#values += values;
    if (this.#isLimited && this.#values > MAX_BODY_VALUES)
      throw tooManyError("the body", MAX_BODY_VALUES, "values");
  }

  #readFields(tree: Tree, end: number, { byNumber, dissolved }: MessageLayout): void {
    const reader = this.#reader;
    while (reader.position < end) {
      const tag = reader.tag();
      const known = byNumber.get(tag >>> 3);
      const inner = dissolved.get(tag >>> 3);
      if (known) this.#readField(tree, known, tag);
      else if (inner && (tag & 7) === 2) {
        const length = reader.length();
        this.#readFields(tree, this.#checkedEnd(length, end), inner);
      } else reader.skip(tag);
    }
    this.#checkMessageEnd(end);
  }

  #readField(tree: Tree, { name, facts }: LayoutField, tag: number): void {
    const { type } = facts;
    if (typeof type === "string") {
      const value = this.#readValue(type, tag);
      // Go writes empty strings and zero times in protobuf, but omits them in JSON.
      const isMeant = value !== "" || facts.required || facts.keepsZero;
      if (value !== undefined && isMeant) tree[name] = value;
    } else if (isListType(type)) {
      const list = (tree[name] as unknown[] | undefined) ?? []; // Only this branch sets the field.
      tree[name] = list;
      if ((tag & 7) === 2 && isVarint(type[0])) {
        this.#reader.packed(() => list.push(this.#readValue(type[0], 0)));
      } else list.push(this.#readValue(type[0], tag));
      if (typeof list.at(-1) !== "object") this.#count(1);
    } else {
      const map = (tree[name] as Tree | undefined) ?? {}; // Only this branch sets the field.
      tree[name] = map;
      const [key, value] = this.#readMapEntry(type["*"], tag);
      if (key === "__proto__") throw new MessageDecodeError(`the key "__proto__" is not accepted`);
      map[key] = value;
      this.#count(1);
    }
  }

  #readMapEntry(type: TypeRef, entryTag: number): [string, unknown] {
    expectWireType(entryTag, 2, "a map");
    const end = this.#enterMessage();
    let key = "";
    let value: unknown;
    this.#forEachField(end, (number, tag) => {
      if (tag === 10) key = this.#reader.string();
      else if (number === 2) value = this.#readValue(type, tag);
      else return false;
      return true;
    });
    return [key, value ?? this.#zeroValue(type) ?? null];
  }

  /**
   * Returns the default for a map entry without a value. A single zero byte encodes both the number
   * 0 and an empty message.
   */
  #zeroValue(type: TypeRef): unknown {
    return new Decoder(this.#schema, new Reader(Uint8Array.of(0)), false).#readValue(
      type,
      isVarint(type) ? 0 : 2,
    );
  }

  #readValue(type: TypeRef, tag: number): unknown {
    const reader = this.#reader;
    if (typeof type !== "string") {
      // A list inside a map is wrapped in its own message, as field 1 (`extra` in authentication).
      expectWireType(tag, 2, "a list");
      const end = this.#enterMessage();
      const items: unknown[] = [];
      const item = isListType(type) ? type[0] : "string";
      this.#forEachField(
        end,
        (number, inner) => number === 1 && items.push(this.#readValue(item, inner)) > 0,
      );
      return items;
    }
    expectWireType(tag, wireTypeOf(type), type);
    switch (type) {
      case "string":
        return reader.string();
      case "string:byte":
        return reader.bytes().toBase64();
      case "boolean":
        return reader.bool();
      case "integer:int32":
      case "integer":
        return reader.int32();
      case "integer:int64":
        return reader.int64Exact();
      case "number:double":
        return reader.double();
      default:
        return this.#readNamedType(type);
    }
  }

  #readNamedType(type: string): unknown {
    const short = shortName(type);
    const end = this.#enterMessage();
    switch (short) {
      case "Quantity":
        return this.#readScalarFields(end, "string")[1] ?? "0";
      case "IntOrString": {
        const fields = this.#readScalarFields(end, "mixed");
        return fields[1] === 1 ? (fields[3] ?? "") : (fields[2] ?? 0);
      }
      case "Time":
      case "MicroTime": {
        const fields = this.#readScalarFields(end, "number");
        if (fields[1] === undefined) return undefined;
        const at = new Date(Number(fields[1]) * 1000);
        if (Number.isNaN(at.getTime()))
          throw new MessageDecodeError(`${fields[1]} seconds are no time that can be written`);
        const whole = timeText(at.getTime());
        if (short === "Time") return whole;
        const micros = Math.floor(Number(fields[2] ?? 0) / 1e3) % 1e6;
        return whole.replace("Z", `.${String(micros).padStart(6, "0")}Z`);
      }
      case "FieldsV1":
      case "JSON":
      case "RawExtension": {
        const fields = this.#readScalarFields(end, "string");
        const text = String(fields[1] ?? "null");
        if (this.#isLimited) this.#count(checkJsonBytes(encodeUtf8(text), "the body"));
        try {
          return parseJson(text).value;
        } catch (error) {
          if (!(error instanceof JsonSyntaxError)) throw error;
          throw new MessageDecodeError(`the JSON in ${short}: ${error.message}`);
        }
      }
      default: {
        const alternative = ALTERNATIVES.get(short);
        return alternative ? this.#readAlternative(alternative, end) : this.message(type, end);
      }
    }
  }

  #readAlternative(layout: AlternativeLayout, end: number): unknown {
    const items: unknown[] = [];
    let [schema, allows]: unknown[] = [];
    this.#forEachField(end, (number, tag) => {
      if (number === layout.schema) schema = this.#readValue(layout.schemaType, tag);
      else if (number === layout.allows) allows = this.#readValue("boolean", tag);
      else if (number === layout.items) items.push(this.#readValue(layout.itemType ?? "", tag));
      else return false;
      return true;
    });
    return schema ?? (layout.allows === undefined ? items : (allows ?? false));
  }

  /** Reads the scalar fields of a small message, by field number. */
  #readScalarFields(
    end: number,
    kind: "string" | "number" | "mixed",
  ): Record<number, string | number> {
    const fields: Record<number, string | number> = {};
    this.#forEachField(end, (number, tag) => {
      // Field 2 is the number of an IntOrString, or the nanoseconds of a time. Both are int32.
      if ((tag & 7) === 0 && kind !== "string")
        fields[number] = number === 2 ? this.#reader.int32() : this.#reader.int64();
      else if ((tag & 7) === 2 && kind !== "number")
        fields[number] = decodeUtf8(this.#reader.bytes());
      else return false;
      return true;
    });
    return fields;
  }

  /** Calls `take` for each field up to `end`. Fields for which it returns false are skipped. */
  #forEachField(end: number, take: (number: number, tag: number) => boolean): void {
    const reader = this.#reader;
    while (reader.position < end) {
      const tag = reader.tag();
      if (!take(tag >>> 3, tag)) reader.skip(tag);
    }
    this.#checkMessageEnd(end);
  }

  #checkMessageEnd(end: number): void {
    if (this.#reader.position > end)
      throw new MessageDecodeError("a field passes its message's end");
  }

  #enterMessage(): number {
    const length = this.#reader.length();
    return this.#checkedEnd(length, this.#reader.position + this.#reader.remaining);
  }

  #checkedEnd(length: number, end: number): number {
    const own = this.#reader.position + length;
    if (own > end)
      throw new MessageDecodeError(`a field of ${length} bytes passes its message's end`);
    return own;
  }
}

function expectWireType(tag: number, wireType: number, what: string): void {
  if ((tag & 7) !== wireType)
    throw new MessageDecodeError(`wire type ${tag & 7} for ${what}, expected ${wireType}`);
}

/** Protobuf's wire types: 0 a varint, 1 eight bytes, 2 a length followed by that many bytes. */
function wireTypeOf(type: string): number {
  if (isVarint(type)) return 0;
  return type === "number:double" ? 1 : 2;
}

function isVarint(type: TypeRef): boolean {
  return typeof type === "string" && (type.startsWith("integer") || type === "boolean");
}
