/**
 * Converts messages between JSON and protobuf (protobuf.dev, "ProtoJSON Format"), with the same
 * settings as etcd's gateway: original field names, but camel case is accepted, too; bytes in
 * base64; 64-bit numbers as text; no default values; unknown fields are ignored.
 *
 * The results are `MessageType`s, so a channel sends and receives them like generated messages.
 */
import { isRecord } from "@sagong/base";
import { messageType } from "../message/define-message.ts";
import type { MessageType } from "../message/message-type.ts";
import type { Reader } from "../message/reader.ts";
import type { Writer } from "../message/writer.ts";
import {
  type FieldSchema,
  FieldType,
  type MessageSchema,
  type MessageSchemas,
} from "./message-schemas.ts";

export type JsonObject = Readonly<Record<string, unknown>>;

/** A value that is not valid for its field. */
export class JsonFieldError extends Error {
  override readonly name: string = "JsonFieldError";
}

/**
 * Maximum nesting depth, as in protobuf's own decoders. Without a limit, a client could overflow
 * our stack.
 */
const MAX_DEPTH = 100;
/** Maximum length of a refused value in an error message. */
const TOLD_MAX = 100;
const INT64 = { min: -(2n ** 63n), max: 2n ** 63n - 1n };
const UINT64 = { min: 0n, max: 2n ** 64n - 1n };
const INT32 = { min: -(2n ** 31n), max: 2n ** 31n - 1n };
const UINT32 = { min: 0n, max: 2n ** 32n - 1n };

export class JsonMessages {
  readonly #schemas: MessageSchemas;
  readonly #types = new Map<string, MessageType<JsonObject>>();
  #depth = 0;

  constructor(schemas: MessageSchemas) {
    this.#schemas = schemas;
  }

  /** The type with the full name `name`, which begins with a dot. Its `encode` throws `JsonFieldError`. */
  type(name: string): MessageType<JsonObject> {
    const known = this.#types.get(name);
    if (known) return known;
    const schema = this.#schemas.message(name);
    const type = messageType<JsonObject>(schema.name, {
      create: (fields = {}) => fields,
      write: (json, writer) => this.#writeNested(() => this.#write(schema, json, writer)),
      read: (reader, end) => this.#read(schema, reader, end),
    });
    this.#types.set(name, type);
    return type;
  }

  #writeNested(write: () => void): void {
    if (this.#depth >= MAX_DEPTH) {
      throw new JsonFieldError(`proto: messages nested more than ${MAX_DEPTH} deep`);
    }
    this.#depth++;
    try {
      write();
    } finally {
      this.#depth--;
    }
  }

  #write(schema: MessageSchema, json: JsonObject, writer: Writer): void {
    for (const [name, value] of Object.entries(json)) {
      const field = schema.byName.get(name);
      if (!field || value === null) continue;
      if (!field.isRepeated) this.#writeField(field, value, writer);
      else if (!Array.isArray(value)) throw invalidValueError(field, value);
      else for (const item of value) this.#writeField(field, item, writer);
    }
  }

  #writeField(field: FieldSchema, value: unknown, writer: Writer): void {
    const tag = (wire: number): void => writer.uint32((field.number << 3) | wire);
    switch (field.type) {
      case FieldType.message: {
        if (!isRecord(value)) throw invalidValueError(field, value);
        tag(2);
        return writer.message(this.type(field.typeName), value);
      }
      case FieldType.string:
        if (typeof value !== "string") throw invalidValueError(field, value);
        tag(2);
        return writer.string(value);
      case FieldType.bytes: {
        const bytes = typeof value === "string" ? fromBase64(value) : undefined;
        if (!bytes) throw invalidValueError(field, value);
        tag(2);
        return writer.bytes(bytes);
      }
      case FieldType.bool:
        if (typeof value !== "boolean") throw invalidValueError(field, value);
        tag(0);
        return writer.bool(value);
      case FieldType.double: {
        const number = typeof value === "string" && value.trim() !== "" ? Number(value) : value;
        if (typeof number !== "number" || Number.isNaN(number))
          throw invalidValueError(field, value);
        tag(1);
        return writer.double(number);
      }
      default: {
        const number = this.#parseInteger(field, value);
        tag(0);
        return writer.int64Big(number);
      }
    }
  }

  #parseInteger(field: FieldSchema, value: unknown): bigint {
    const named =
      field.type === FieldType.enum && typeof value === "string"
        ? this.#schemas.enum(field.typeName).byName.get(value)
        : undefined;
    const number = named === undefined ? toBigInt(value) : BigInt(named);
    const { min, max } = rangeOf(field.type);
    if (number === undefined || number < min || number > max) throw invalidValueError(field, value);
    return number;
  }

  #read(schema: MessageSchema, reader: Reader, end: number): JsonObject {
    // The names come from the schema, not from the client.
    const json: Record<string, unknown> = {};
    while (reader.position < end) {
      const tag = reader.tag();
      const field = schema.byNumber.get(tag >>> 3);
      if (!field) {
        reader.skip(tag);
      } else if (!field.isRepeated) {
        json[field.name] = this.#readValue(field, reader);
      } else {
        // This function has created the array.
        const items = (json[field.name] ??= []) as unknown[];
        const read = (): void => void items.push(this.#readValue(field, reader));
        if ((tag & 7) === 2 && !isLengthDelimited(field.type)) reader.packed(read);
        else read();
      }
    }
    return json;
  }

  #readValue(field: FieldSchema, reader: Reader): unknown {
    switch (field.type) {
      case FieldType.message:
        return reader.message(this.type(field.typeName));
      case FieldType.string:
        return reader.string();
      case FieldType.bytes:
        return reader.bytes().toBase64();
      case FieldType.bool:
        return reader.bool();
      case FieldType.double:
        return reader.double();
      case FieldType.int64:
        return String(reader.int64Big());
      case FieldType.uint64:
        return String(reader.uint64Big());
      case FieldType.uint32:
        return reader.uint32();
      case FieldType.enum: {
        const number = reader.int32();
        return this.#schemas.enum(field.typeName).byNumber.get(number) ?? number;
      }
      default:
        return reader.int32();
    }
  }
}

function isLengthDelimited(type: number): boolean {
  return type === FieldType.message || type === FieldType.string || type === FieldType.bytes;
}

/** Accepts both base64 alphabets, with or without padding, as ProtoJSON requires. */
function fromBase64(text: string): Uint8Array | undefined {
  if (!/^[\w+/-]*={0,2}$/.test(text) || text.replace(/==?$/, "").length % 4 === 1) return undefined;
  return Buffer.from(text, "base64");
}

function toBigInt(value: unknown): bigint | undefined {
  if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : undefined;
  return typeof value === "string" && /^-?\d{1,20}$/.test(value) ? BigInt(value) : undefined;
}

function rangeOf(type: number): { readonly min: bigint; readonly max: bigint } {
  if (type === FieldType.int64) return INT64;
  if (type === FieldType.uint64) return UINT64;
  return type === FieldType.uint32 ? UINT32 : INT32;
}

/** The same wording as Go's protojson, which etcd uses. */
function invalidValueError({ name, type }: FieldSchema, value: unknown): JsonFieldError {
  const kind = Object.entries(FieldType).find(([, number]) => number === type)?.[0] ?? "";
  const text = JSON.stringify(value) ?? "nothing";
  const told = text.length > TOLD_MAX ? `${text.slice(0, TOLD_MAX)}…` : text;
  return new JsonFieldError(`proto: invalid value for ${kind} field ${name}: ${told}`);
}
