/**
 * Creates a `MessageType` from a table of its fields. One loop reads and writes all such messages,
 * so they need no code of their own. Hot protocols have generated functions instead, which are
 * faster (decision 0002). Both ways give the same messages, bytes and errors.
 */
import { EMPTY_BYTES } from "@sagong/base";
import { messageType } from "./define-message.ts";
import type { MessageType } from "./message-type.ts";
import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

/** Number and type of each field. The name of a scalar type is a method of `Reader` and `Writer`. */
type FieldTable<T> = {
  readonly [Name in keyof T]: T[Name] extends readonly (infer Item)[]
    ? readonly [number, Scalar | MessageType<Item>, "repeated"]
    : readonly [number, Scalar | MessageType<NonNullable<T[Name]>>];
};

/** `table` is called at the first use, so it may name messages that are defined later. */
export function tableMessage<T>(name: string, table: () => FieldTable<T>): MessageType<T> {
  let known: readonly Field[] | undefined;
  const fields = (): readonly Field[] =>
    (known ??= Object.entries(table() as Record<string, Row>).map(toField));
  return messageType<T>(name, {
    create: (given = {}) => create(fields(), given) as T,
    write: (message, writer) => write(fields(), message as Message, writer),
    read: (reader, end) => read(fields(), reader, end) as T,
  });
}

const LENGTH_DELIMITED = 2;
const SCALARS: Readonly<Record<Scalar, { readonly zero: unknown; readonly wire: number }>> = {
  string: { zero: "", wire: LENGTH_DELIMITED },
  bytes: { zero: EMPTY_BYTES, wire: LENGTH_DELIMITED },
  bool: { zero: false, wire: 0 },
  int32: { zero: 0, wire: 0 },
  uint32: { zero: 0, wire: 0 },
  int64: { zero: 0, wire: 0 },
  uint64: { zero: 0, wire: 0 },
};

type Scalar = "string" | "bytes" | "bool" | "int32" | "uint32" | "int64" | "uint64";
type Row = readonly [number, Scalar | MessageType<unknown>, "repeated"?];
type Message = Record<string, unknown>;

interface Field {
  readonly name: string;
  readonly type: Row[1];
  readonly isRepeated: boolean;
  readonly zero: unknown;
  /** Tag of a single value. */
  readonly tag: number;
  /** Tag of all values together. Only repeated numbers and booleans have one. */
  readonly packedTag: number | undefined;
}

function toField([name, [number, type, label]]: [string, Row]): Field {
  const { zero, wire } =
    typeof type === "string" ? SCALARS[type] : { zero: undefined, wire: LENGTH_DELIMITED };
  const isRepeated = label === "repeated";
  const packedTag =
    isRepeated && wire !== LENGTH_DELIMITED ? (number << 3) | LENGTH_DELIMITED : undefined;
  return { name, type, isRepeated, zero, tag: (number << 3) | wire, packedTag };
}

function create(fields: readonly Field[], given: Message): Message {
  const message: Message = {};
  for (const { name, isRepeated, zero } of fields) {
    message[name] = given[name] ?? (isRepeated ? [] : zero);
  }
  return message;
}

function write(fields: readonly Field[], message: Message, writer: Writer): void {
  for (const { name, type, isRepeated, zero, tag, packedTag } of fields) {
    const value = message[name];
    if (!isRepeated) {
      if (type === "bytes" ? (value as Uint8Array).length === 0 : value === zero) continue;
      writer.uint32(tag);
      writeValue(type, value, writer);
    } else if (packedTag === undefined) {
      for (const item of value as unknown[]) {
        writer.uint32(tag);
        writeValue(type, item, writer);
      }
    } else if ((value as unknown[]).length > 0) {
      writer.uint32(packedTag);
      writer.packed(() => (value as unknown[]).forEach((item) => writeValue(type, item, writer)));
    }
  }
}

function writeValue(type: Field["type"], value: unknown, writer: Writer): void {
  if (typeof type === "string") writer[type](value as never);
  else writer.message(type, value);
}

function read(fields: readonly Field[], reader: Reader, end: number): Message {
  const message = create(fields, {});
  while (reader.position < end) {
    const tag = reader.tag();
    const field = fields.find((one) => one.tag === tag || one.packedTag === tag);
    if (field === undefined) {
      reader.skip(tag);
    } else if (!field.isRepeated) {
      message[field.name] = readValue(field.type, reader);
    } else {
      const items = message[field.name] as unknown[];
      if (tag === field.tag) items.push(readValue(field.type, reader));
      else reader.packed(() => items.push(readValue(field.type, reader)));
    }
  }
  return message;
}

function readValue(type: Field["type"], reader: Reader): unknown {
  return typeof type === "string" ? reader[type]() : reader.message(type);
}
