/**
 * Encodes OpenAPI v2 in gnostic's protobuf format (openapi.v2.Document), the only format that
 * kubectl requests. Supports the messages and fields that our own document uses. Extensions have no
 * message and are embedded as YAML. JSON is used for them, because JSON is valid YAML.
 */
import { writeJson } from "../codec/json.ts";
import { Writer } from "@sagong/rpc/message";
import type { Document } from "./type-definitions.ts";

/** Protobuf wire types. Booleans and integers use wire type 0. */
const DOUBLE = 1;
const LENGTH = 2;

type Write = (writer: Writer, field: number, value: unknown) => void;

/**
 * A message layout. It maps each JSON field name to a number and an encoding, and gives the field
 * number for extensions.
 */
interface Message {
  readonly fields: () => Readonly<Record<string, readonly [number, Write]>>;
  readonly extensions?: number;
}

export function encodeOpenApiV2(document: Document): Uint8Array {
  const writer = new Writer();
  writeFields(writer, DOCUMENT, document);
  return writer.finish();
}

const text: Write = (writer, field, value) => {
  writer.uint32((field << 3) | LENGTH);
  writer.string(String(value));
};

const flag: Write = (writer, field, value) => {
  writer.uint32(field << 3);
  writer.bool(value === true);
};

const integer: Write = (writer, field, value) => {
  writer.uint32(field << 3);
  writer.int64(Number(value));
};

const number: Write = (writer, field, value) => {
  writer.uint32((field << 3) | DOUBLE);
  writer.double(Number(value));
};

/** Any JSON value. The message holds it as YAML. */
const any: Write = (writer, field, value) =>
  writeNested(writer, field, () => text(writer, 2, writeJson(value)));

const texts: Write = (writer, field, value) => {
  for (const item of asList(value)) text(writer, field, item);
};

function messageWriter(message: Message): Write {
  return (writer, field, value) =>
    writeNested(writer, field, () => writeFields(writer, message, asDocument(value)));
}

function listWriter(write: Write): Write {
  return (writer, field, value) => {
    for (const item of asList(value)) write(writer, field, item);
  };
}

/** Wraps a value in a message with a single field, `inner`. */
function wrapperWriter(inner: number, write: Write): Write {
  return (writer, field, value) => writeNested(writer, field, () => write(writer, inner, value));
}

/** Encodes a JSON object as a message. The repeated field `inner` holds the name-value pairs. */
function mapWriter(inner: number, write: Write): Write {
  return (writer, field, value) =>
    writeNested(writer, field, () => {
      for (const [name, item] of Object.entries(asDocument(value))) {
        writeNested(writer, inner, () => {
          text(writer, 1, name);
          write(writer, 2, item);
        });
      }
    });
}

/** Parameters have different messages for body, query and path. */
const parameter: Write = (writer, field, value) => {
  const where = asDocument(value)["in"];
  const write =
    where === "body"
      ? wrapperWriter(1, messageWriter(BODY_PARAMETER))
      : wrapperWriter(
          2,
          where === "path"
            ? wrapperWriter(4, messageWriter(PATH_PARAMETER))
            : wrapperWriter(3, messageWriter(QUERY_PARAMETER)),
        );
  writeNested(writer, field, () => write(writer, 1, value));
};

const schema: Write = (writer, field, value) => messageWriter(SCHEMA)(writer, field, value);
const operation: Write = (writer, field, value) => messageWriter(OPERATION)(writer, field, value);

const DOCUMENT: Message = {
  fields: () => ({
    swagger: [1, text],
    info: [2, messageWriter({ fields: () => ({ title: [1, text], version: [2, text] }) })],
    paths: [8, mapWriter(2, messageWriter(PATH_ITEM))],
    definitions: [9, mapWriter(1, schema)],
  }),
};

const PATH_ITEM: Message = {
  fields: () => ({
    get: [2, operation],
    put: [3, operation],
    post: [4, operation],
    delete: [5, operation],
    patch: [8, operation],
    parameters: [9, listWriter(parameter)],
  }),
};

const OPERATION: Message = {
  fields: () => ({
    produces: [6, texts],
    consumes: [7, texts],
    parameters: [8, listWriter(parameter)],
    responses: [9, mapWriter(1, wrapperWriter(1, messageWriter(RESPONSE)))],
  }),
  extensions: 13,
};

const RESPONSE: Message = {
  fields: () => ({ description: [1, text], schema: [2, wrapperWriter(1, schema)] }),
};

const BODY_PARAMETER: Message = {
  fields: () => ({ name: [2, text], in: [3, text], required: [4, flag], schema: [5, schema] }),
};

const QUERY_PARAMETER: Message = {
  fields: () => ({ in: [2, text], name: [4, text], type: [6, text], uniqueItems: [20, flag] }),
};

const PATH_PARAMETER: Message = {
  fields: () => ({
    required: [1, flag],
    in: [2, text],
    name: [4, text],
    type: [5, text],
    uniqueItems: [19, flag],
  }),
};

const schemaOrFlag: Write = (writer, field, value) =>
  (typeof value === "boolean" ? wrapperWriter(2, flag) : wrapperWriter(1, schema))(
    writer,
    field,
    value,
  );

const SCHEMA: Message = {
  fields: () => ({
    $ref: [1, text],
    format: [2, text],
    title: [3, text],
    description: [4, text],
    default: [5, any],
    multipleOf: [6, number],
    maximum: [7, number],
    exclusiveMaximum: [8, flag],
    minimum: [9, number],
    exclusiveMinimum: [10, flag],
    maxLength: [11, integer],
    minLength: [12, integer],
    pattern: [13, text],
    maxItems: [14, integer],
    minItems: [15, integer],
    uniqueItems: [16, flag],
    maxProperties: [17, integer],
    minProperties: [18, integer],
    required: [19, texts],
    enum: [20, listWriter(any)],
    additionalProperties: [21, schemaOrFlag],
    type: [22, wrapperWriter(1, text)],
    items: [23, wrapperWriter(1, schema)],
    properties: [25, mapWriter(1, schema)],
  }),
  extensions: 31,
};

/**
 * Writes the fields of a message. Throws if the layout lacks a field. That would be a bug, because
 * we generate the document.
 */
function writeFields(writer: Writer, message: Message, value: Document): void {
  const fields = message.fields();
  for (const [name, item] of Object.entries(value)) {
    const known = fields[name];
    if (known) known[1](writer, known[0], item);
    else if (message.extensions !== undefined && name.startsWith("x-"))
      writeExtension(writer, message.extensions, { name, value: item });
    else throw new Error(`Cannot encode the field ${name}: expected one of OpenAPI v2's`);
  }
}

function writeExtension(
  writer: Writer,
  field: number,
  { name, value }: { readonly name: string; readonly value: unknown },
): void {
  writeNested(writer, field, () => {
    text(writer, 1, name);
    any(writer, 2, value);
  });
}

function writeNested(writer: Writer, field: number, write: () => void): void {
  writer.uint32((field << 3) | LENGTH);
  writer.packed(write);
}

function asDocument(value: unknown): Document {
  return value as Document; // This place in our own document holds an object.
}

function asList(value: unknown): readonly unknown[] {
  return value as readonly unknown[]; // This place in our own document holds a list.
}
