/** Protobuf messages as CEL objects. Half of the conformance suite needs them. */
import {
  create,
  type DescEnum,
  type DescField,
  type DescMessage,
  equals,
  type Message,
  type Registry,
  ScalarType,
} from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { type Any, anyPack, anyUnpack, AnySchema } from "@bufbuild/protobuf/wkt";
import { isEqual } from "../../src/cel/language/compare.ts";
import type { TypeProvider } from "../../src/cel/language/environment.ts";
import {
  ANY,
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  NULL,
  nullable,
  STRING,
  structType,
  TIMESTAMP,
  UINT,
} from "../../src/cel/language/types.ts";
import {
  CelError,
  Duration,
  isList,
  MapValue,
  ObjectValue,
  PlainMap,
  Timestamp,
  Uint,
  type Value,
} from "../../src/cel/language/values.ts";

const SECOND = 1_000_000_000n;
const JSON_VALUE = "google.protobuf.Value";
const JSON_LIST = "google.protobuf.ListValue";
const JSON_OBJECT = "google.protobuf.Struct";

const WELL_KNOWN: ReadonlyMap<string, CelType> = new Map([
  ["google.protobuf.Any", ANY],
  ["google.protobuf.BoolValue", nullable(BOOL)],
  ["google.protobuf.BytesValue", nullable(BYTES)],
  ["google.protobuf.DoubleValue", nullable(DOUBLE)],
  ["google.protobuf.FloatValue", nullable(DOUBLE)],
  ["google.protobuf.Int32Value", nullable(INT)],
  ["google.protobuf.Int64Value", nullable(INT)],
  ["google.protobuf.StringValue", nullable(STRING)],
  ["google.protobuf.UInt32Value", nullable(UINT)],
  ["google.protobuf.UInt64Value", nullable(UINT)],
  ["google.protobuf.Duration", DURATION],
  ["google.protobuf.Timestamp", TIMESTAMP],
  [JSON_VALUE, DYN],
  [JSON_LIST, listOf(DYN)],
  [JSON_OBJECT, mapOf(STRING, DYN)],
]);

export class ProtobufTypes implements TypeProvider {
  readonly #registry: Registry;
  readonly #constants = new Map<string, bigint | null>();

  constructor(registry: Registry) {
    this.#registry = registry;
    for (const type of registry) {
      if (type.kind !== "enum") continue;
      for (const { name, number } of type.values) {
        const isNull = type.typeName === "google.protobuf.NullValue";
        this.#constants.set(`${type.typeName}.${name}`, isNull ? null : BigInt(number));
      }
    }
  }

  find(name: string): CelType | undefined {
    const type = this.#registry.getMessage(name);
    if (type) return WELL_KNOWN.get(name) ?? structType(name);
    return this.#registry.getEnum(name) ? INT : undefined;
  }

  constant(name: string): Value | undefined {
    return this.#constants.get(name);
  }

  fieldType(type: string, field: string): CelType | undefined {
    const found = this.#field(type, field);
    if (!found) return undefined;
    if (found.fieldKind === "list") return listOf(elementType(found));
    if (found.fieldKind === "map") return mapOf(scalarType(found.mapKey), elementType(found));
    return elementType(found);
  }

  #field(type: string, name: string): DescField | undefined {
    return this.#registry.getMessage(type)?.fields.find((one) => one.name === name);
  }

  create(type: string, fields: ReadonlyMap<string, Value>): Value {
    const desc = this.#registry.getMessage(type);
    if (!desc) return new CelError(`unknown type: ${type}`);
    const message = reflect(desc, create(desc));
    for (const [name, value] of fields) {
      const field = desc.fields.find((one) => one.name === name);
      if (!field) return new CelError(`no such field: ${name}`);
      const error = this.#setField(message, field, value);
      if (error) return error;
    }
    return this.value(message);
  }

  /** Converts a message to a CEL value. */
  value(message: ReflectMessage): Value {
    const { typeName } = message.desc;
    const raw = message.message as unknown as Record<string, never>;
    switch (typeName) {
      case "google.protobuf.Any": {
        const any = message.message as Any;
        if (any.typeUrl === "")
          return new CelError("conversion error: got Any with empty type-url");
        const inside = anyUnpack(any, this.#registry);
        if (!inside) return new CelError(`unknown type: ${any.typeUrl}`);
        return this.valueOf(inside);
      }
      case "google.protobuf.Duration":
        return new Duration(BigInt(raw["seconds"] ?? 0) * SECOND + BigInt(raw["nanos"] ?? 0));
      case "google.protobuf.Timestamp":
        return new Timestamp(BigInt(raw["seconds"] ?? 0) * SECOND + BigInt(raw["nanos"] ?? 0));
      case JSON_VALUE:
      case JSON_LIST:
      case JSON_OBJECT:
        return this.#jsonToCel(message);
      default:
    }
    const [only] = message.fields;
    if (WELL_KNOWN.has(typeName) && only) return this.#singleValueToCel(only, message.get(only));
    return new MessageValue(message, this);
  }

  valueOf(message: Message): Value {
    const desc = this.#registry.getMessage(message.$typeName);
    return desc ? this.value(reflect(desc, message)) : new CelError(message.$typeName);
  }

  #jsonToCel(message: ReflectMessage): Value {
    const [first] = message.fields;
    if (message.desc.typeName !== JSON_VALUE && first) return this.field(message, first);
    const set = message.fields.find((field) => message.isSet(field));
    return !set || set.name === "null_value" ? null : this.#singleValueToCel(set, message.get(set));
  }

  /** The field's value, or its default if it is not set. */
  field(message: ReflectMessage, field: DescField): Value {
    if (field.fieldKind === "list")
      return [...message.get(field)].map((item) => this.#singleValueToCel(field, item));
    if (field.fieldKind === "map") {
      const entries = [...message.get(field)].map(
        ([key, item]) =>
          [scalarValue(field.mapKey, key), this.#singleValueToCel(field, item)] as const,
      );
      return PlainMap.of(entries);
    }
    const isWrapper = field.message && WELL_KNOWN.get(field.message.typeName)?.isNullable;
    const isAny = field.message?.typeName === ANY.name || field.message?.typeName === JSON_VALUE;
    if ((isWrapper || isAny) && !message.isSet(field)) return null;
    return this.#singleValueToCel(field, message.get(field));
  }

  #singleValueToCel(field: DescField, value: unknown): Value {
    if (field.message) return this.value(value as ReflectMessage);
    if (field.enum)
      return field.enum.typeName === "google.protobuf.NullValue" ? null : BigInt(value as number);
    return scalarValue(field.scalar ?? ScalarType.STRING, value);
  }

  #setField(message: ReflectMessage, field: DescField, value: Value): CelError | undefined {
    const wrong = new CelError(`unsupported field type for ${message.desc.typeName}.${field.name}`);
    if (value === null && field.fieldKind !== "list" && field.fieldKind !== "map") {
      if (
        field.message &&
        field.message.typeName !== JSON_VALUE &&
        field.message.typeName !== ANY.name
      )
        return [JSON_LIST, JSON_OBJECT].includes(field.message.typeName) ? wrong : undefined;
    }
    try {
      if (field.fieldKind === "list") {
        if (!isList(value)) return wrong;
        for (const item of value) message.get(field).add(this.#toFieldValue(field, item) as never);
      } else if (field.fieldKind === "map") {
        if (!(value instanceof MapValue)) return wrong;
        for (const key of value.keys())
          message
            .get(field)
            .set(
              toProtobufScalar(field.mapKey, key) as never,
              this.#toFieldValue(field, value.get(key) ?? null) as never,
            );
      } else message.set(field, this.#toFieldValue(field, value) as never);
    } catch (error) {
      return new CelError(error instanceof Error ? error.message : String(error));
    }
    return undefined;
  }

  /** Converts a CEL value to the field's type. Throws if that is impossible. */
  #toFieldValue(field: DescField, value: Value): unknown {
    if (field.message) return this.#toMessage(field.message, value);
    if (field.enum) return enumNumber(field.enum, value);
    return toProtobufScalar(field.scalar ?? ScalarType.STRING, value);
  }

  #toMessage(desc: DescMessage, value: Value): ReflectMessage {
    if (value instanceof MessageValue && value.message.desc.typeName === desc.typeName)
      return value.message;
    const made = reflect(desc, create(desc));
    const set = (name: string, held: Value): ReflectMessage => {
      const field = desc.fields.find((one) => one.name === name);
      const error = field && this.#setField(made, field, held);
      if (error) throw new Error(error.message);
      return made;
    };
    const { typeName } = desc;
    if (typeName === ANY.name) return this.#toAnyMessage(value);
    if (value instanceof Duration || value instanceof Timestamp) {
      if (typeName === JSON_VALUE) return set("string_value", jsonText(value));
      set("seconds", value.nanos / SECOND);
      return set("nanos", value.nanos % SECOND);
    }
    if (typeName === JSON_VALUE) {
      const [name, held] = jsonMember(value);
      return set(name, held);
    }
    if (typeName === JSON_LIST && isList(value)) return set("values", value);
    if (typeName === JSON_OBJECT && value instanceof MapValue) return set("fields", value);
    if (WELL_KNOWN.get(typeName)?.isNullable) return set("value", value);
    throw new Error(`no such overload: ${typeName}`);
  }

  #toAnyMessage(value: Value): ReflectMessage {
    const name =
      value instanceof MessageValue
        ? value.message.desc.typeName
        : value instanceof Duration
          ? DURATION.name
          : value instanceof Timestamp
            ? TIMESTAMP.name
            : JSON_VALUE;
    const desc = this.#registry.getMessage(name) as DescMessage;
    const { message } =
      value instanceof MessageValue ? value.message : this.#toMessage(desc, value);
    return reflect(AnySchema, anyPack(desc, message));
  }
}

class MessageValue extends ObjectValue {
  readonly message: ReflectMessage;
  readonly type: CelType;
  readonly #types: ProtobufTypes;

  constructor(message: ReflectMessage, types: ProtobufTypes) {
    super();
    this.message = message;
    this.type = structType(message.desc.typeName);
    this.#types = types;
  }

  get isZero(): boolean {
    return this.message.fields.every((field) => !this.message.isSet(field));
  }

  get(name: string): Value {
    const field = this.message.fields.find((one) => one.name === name);
    return field ? this.#types.field(this.message, field) : new CelError(`no such field '${name}'`);
  }

  has(name: string): boolean | CelError {
    const field = this.message.fields.find((one) => one.name === name);
    return field ? this.message.isSet(field) : new CelError(`no such field '${name}'`);
  }

  equals(other: ObjectValue): boolean {
    if (!(other instanceof MessageValue) || other.type.name !== this.type.name) return false;
    const { desc, message, fields } = this.message;
    return (
      equals(desc, message, other.message.message) ||
      fields.every(
        (field) =>
          this.message.isSet(field) === other.message.isSet(field) &&
          (!this.message.isSet(field) || isEqual(this.get(field.name), other.get(field.name))),
      )
    );
  }
}

function elementType(field: DescField): CelType {
  if (field.message)
    return WELL_KNOWN.get(field.message.typeName) ?? structType(field.message.typeName);
  if (field.enum) return field.enum.typeName === "google.protobuf.NullValue" ? NULL : INT;
  return scalarType(field.scalar ?? ScalarType.STRING);
}

const UNSIGNED = new Set([
  ScalarType.UINT32,
  ScalarType.UINT64,
  ScalarType.FIXED32,
  ScalarType.FIXED64,
]);
const LONG = new Set([
  ScalarType.INT64,
  ScalarType.SINT64,
  ScalarType.SFIXED64,
  ScalarType.UINT64,
  ScalarType.FIXED64,
]);

function scalarType(scalar: ScalarType): CelType {
  switch (scalar) {
    case ScalarType.BOOL:
      return BOOL;
    case ScalarType.BYTES:
      return BYTES;
    case ScalarType.STRING:
      return STRING;
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      return DOUBLE;
    default:
      return UNSIGNED.has(scalar) ? UINT : INT;
  }
}

function scalarValue(scalar: ScalarType, value: unknown): Value {
  const type = scalarType(scalar);
  if (type === INT) return BigInt(value as number);
  return type === UINT ? new Uint(BigInt(value as number)) : (value as Value);
}

function toProtobufScalar(scalar: ScalarType, value: Value): unknown {
  const type = scalarType(scalar);
  const whole = value instanceof Uint ? value.value : value;
  const isRight =
    type === UINT ? value instanceof Uint : type === INT ? typeof value === "bigint" : true;
  if (!isRight) throw new Error("no such overload");
  if (scalar === ScalarType.FLOAT && typeof value === "number") return Math.fround(value);
  if (typeof whole !== "bigint" || LONG.has(scalar)) return whole;
  const isIn = UNSIGNED.has(scalar)
    ? whole < 2n ** 32n
    : whole < 2n ** 31n && whole >= -(2n ** 31n);
  if (!isIn) throw new Error("integer overflow");
  return Number(whole);
}

function enumNumber({ typeName }: DescEnum, value: Value): number {
  if (typeName === "google.protobuf.NullValue" && value === null) return 0;
  if (typeof value !== "bigint" || value >= 2n ** 31n || value < -(2n ** 31n))
    throw new Error("integer overflow");
  return Number(value);
}

function jsonText({ nanos }: Duration | Timestamp): string {
  return String(nanos);
}

function jsonMember(value: Value): readonly [string, Value] {
  if (value === null) return ["null_value", null];
  if (typeof value === "boolean") return ["bool_value", value];
  if (typeof value === "string") return ["string_value", value];
  if (typeof value === "number") return ["number_value", value];
  if (typeof value === "bigint" || value instanceof Uint) {
    const whole = typeof value === "bigint" ? value : value.value;
    const isExact =
      whole <= BigInt(Number.MAX_SAFE_INTEGER) && whole >= -BigInt(Number.MAX_SAFE_INTEGER);
    return isExact ? ["number_value", Number(whole)] : ["string_value", String(whole)];
  }
  if (isList(value)) return ["list_value", value];
  if (value instanceof MapValue) return ["struct_value", value];
  throw new Error("no such overload");
}
