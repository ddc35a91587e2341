/**
 * Creates a `MessageType` from a table of its fields. Rare messages share this one codec, which
 * saves generated code. Frequent messages have generated functions, which are quicker. Both write
 * the same bytes, and read them to the same objects.
 */
import { EMPTY_BYTES } from "@sagong/base";
import { messageType } from "./define-message.ts";
import type { MessageType } from "./message-type.ts";
import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

/** The scalar types, named for their methods in `Reader` and `Writer`. */
const SCALARS: Readonly<Record<Scalar, { readonly zero: unknown; readonly wire: number }>> = {
  string: { zero: "", wire: 2 },
  bytes: { zero: EMPTY_BYTES, wire: 2 },
  bool: { zero: false, wire: 0 },
  int32: { zero: 0, wire: 0 },
  uint32: { zero: 0, wire: 0 },
  int64: { zero: 0, wire: 0 },
  uint64: { zero: 0, wire: 0 },
  int64Big: { zero: 0n, wire: 0 },
  uint64Big: { zero: 0n, wire: 0 },
  double: { zero: 0, wire: 1 },
};
const LENGTH_DELIMITED = 2;

type Scalar = "string" | "bytes" | "bool" | "double" | `${"int" | "uint"}${32 | 64 | "64Big"}`;
type Row<Value = unknown> = readonly [
  number: number,
  type: Scalar | MessageType<Value>,
  label?: "repeated" | "optional",
];
/** The row of each field. A oneof has the row of each kind. */
type Table<T> = {
  readonly [Name in keyof T]: T[Name] extends readonly (infer Item)[]
    ? Row<Item>
    : Row<NonNullable<T[Name]>> | KindRows<NonNullable<T[Name]>>;
};
type KindRows<Oneof> = {
  readonly [One in Extract<Oneof, Selection> as One["kind"]]: Row<One["value"]>;
};
type Message = Record<string, unknown>;
interface Selection {
  readonly kind: string;
  readonly value: unknown;
}

interface Field {
  readonly name: string;
  /** The kind that selects this field, if it is part of the oneof `name`. */
  readonly kind: string | undefined;
  readonly tag: number;
  readonly type: Scalar | MessageType<unknown>;
  readonly isRepeated: boolean;
  /** The tag of a repeated number when all values are in one field. */
  readonly packedTag: number | undefined;
  /** The default, which is not written. */
  readonly zero: unknown;
}

/** `table` is called on first use, because it may name messages that are defined later. */
export function tableMessage<T>(name: string, table: () => Table<NoInfer<T>>): MessageType<T> {
  let cached: readonly Field[] | undefined;
  const fields = (): readonly Field[] => (cached ??= parseTable(table()));
  // The table has a row for each field of T.
  return messageType<T>(name, {
    create: (given = {}) => createMessage(fields(), given) as T,
    write(message, writer) {
      for (const field of fields()) writeField(field, (message as Message)[field.name], writer);
    },
    read: (reader, end) => readMessage(fields(), reader, end) as T,
  });
}

function parseTable(table: object): Field[] {
  return Object.entries(table as Record<string, Row | Record<string, Row>>).flatMap(
    ([name, rows]) =>
      isRow(rows)
        ? parseRow(name, undefined, rows)
        : Object.entries(rows).map(([kind, row]) => parseRow(name, kind, row)),
  );
}

function isRow(value: unknown): value is Row {
  return Array.isArray(value);
}

function parseRow(name: string, kind: string | undefined, [number, type, label]: Row): Field {
  const scalar = typeof type === "string" ? SCALARS[type] : undefined;
  const wire = scalar?.wire ?? LENGTH_DELIMITED;
  const isRepeated = label === "repeated";
  const isPacked = isRepeated && wire !== LENGTH_DELIMITED;
  return {
    name,
    kind,
    tag: (number << 3) | wire,
    type,
    isRepeated,
    packedTag: isPacked ? (number << 3) | LENGTH_DELIMITED : undefined,
    zero: label === undefined && kind === undefined ? scalar?.zero : undefined,
  };
}

function createMessage(fields: readonly Field[], given: Message): Message {
  const message: Message = {};
  for (const { name, isRepeated, zero } of fields) {
    message[name] = given[name] ?? (isRepeated ? [] : zero);
  }
  return message;
}

function writeField(field: Field, value: unknown, writer: Writer): void {
  const writeTagged = (item: unknown): void => {
    writer.uint32(field.tag);
    writeValue(field, item, writer);
  };
  if (field.kind !== undefined) {
    // A selected zero is written too, because the selection itself is information.
    const selection = value as Selection | undefined;
    if (selection?.kind === field.kind) writeTagged(selection.value);
  } else if (field.isRepeated) {
    const items = value as readonly unknown[];
    if (field.packedTag === undefined) items.forEach(writeTagged);
    else if (items.length > 0) {
      writer.uint32(field.packedTag);
      writer.packed(() => items.forEach((item) => writeValue(field, item, writer)));
    }
  } else if (field.zero === EMPTY_BYTES ? (value as Uint8Array).length > 0 : value !== field.zero) {
    writeTagged(value);
  }
}

function writeValue({ type }: Field, value: unknown, writer: Writer): void {
  if (typeof type === "string") writer[type](value as never);
  else writer.message(type, value);
}

function readMessage(fields: readonly Field[], reader: Reader, end: number): Message {
  const message = createMessage(fields, {});
  while (reader.position < end) {
    const tag = reader.tag();
    const field = fields.find((known) => known.tag === tag || known.packedTag === tag);
    if (field === undefined) reader.skip(tag);
    else if (field.tag === tag) readField(field, message, reader);
    else reader.packed(() => readField(field, message, reader));
  }
  return message;
}

function readField({ name, kind, type, isRepeated }: Field, into: Message, reader: Reader): void {
  const value = typeof type === "string" ? reader[type]() : reader.message(type);
  if (isRepeated) (into[name] as unknown[]).push(value);
  else into[name] = kind === undefined ? value : { kind, value };
}
