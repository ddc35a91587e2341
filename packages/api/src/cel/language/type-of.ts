/**
 * Finds and tests the type of a value. Used to choose overloads if the types are known only at run
 * time.
 */
import {
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DURATION,
  DYN,
  ERROR,
  INT,
  isDyn,
  listOf,
  mapOf,
  NULL,
  optionalOf,
  STRING,
  TIMESTAMP,
  TYPE,
  UINT,
} from "./types.ts";
import {
  CelError,
  Duration,
  isList,
  MapValue,
  ObjectValue,
  OpaqueValue,
  Optional,
  Timestamp,
  TypeValue,
  Uint,
  type Value,
} from "./values.ts";

const ANY_LIST = listOf(DYN);
const ANY_MAP = mapOf(DYN, DYN);
const ANY_OPTIONAL = optionalOf(DYN);

export function typeOf(value: Value): CelType {
  switch (typeof value) {
    case "boolean":
      return BOOL;
    case "bigint":
      return INT;
    case "number":
      return DOUBLE;
    case "string":
      return STRING;
    default:
  }
  if (value === null) return NULL;
  if (isList(value)) return ANY_LIST;
  if (value instanceof MapValue) return ANY_MAP;
  if (value instanceof ObjectValue || value instanceof OpaqueValue) return value.type;
  if (value instanceof Uint) return UINT;
  if (value instanceof Uint8Array) return BYTES;
  if (value instanceof Timestamp) return TIMESTAMP;
  if (value instanceof Duration) return DURATION;
  if (value instanceof TypeValue) return TYPE;
  return value instanceof Optional ? ANY_OPTIONAL : ERROR;
}

export function isOfType(value: Value, type: CelType): boolean {
  switch (type.kind) {
    case "bool":
      return typeof value === "boolean";
    case "int":
      return typeof value === "bigint";
    case "double":
      return typeof value === "number";
    case "string":
      return typeof value === "string";
    case "list":
      return isList(value);
    case "map":
      return value instanceof MapValue;
    case "param":
      return !(value instanceof CelError);
    case "opaque":
    case "struct":
      return typeOf(value).name === type.name;
    default:
      return isDyn(type) || typeOf(value).kind === type.kind;
  }
}
