/** CEL's types and their notation in function signatures: `list<T>`, `map<string, dyn>`, `kubernetes.Quantity`. */

export type TypeKind =
  | "any"
  | "bool"
  | "bytes"
  | "double"
  | "duration"
  | "dyn"
  | "error"
  | "int"
  | "list"
  | "map"
  | "null"
  | "opaque"
  | "param"
  | "string"
  | "struct"
  | "timestamp"
  | "type"
  | "uint";

export interface CelType {
  readonly kind: TypeKind;
  readonly name: string;
  readonly params: readonly CelType[];
  /** True for a scalar that can also be null, like protobuf's wrapper types. */
  readonly isNullable?: boolean;
}

const NONE: readonly CelType[] = [];

function simpleType(kind: TypeKind, name: string = kind): CelType {
  return { kind, name, params: NONE };
}

export const ANY: CelType = simpleType("any", "google.protobuf.Any");
export const BOOL: CelType = simpleType("bool");
export const BYTES: CelType = simpleType("bytes");
export const DOUBLE: CelType = simpleType("double");
export const DURATION: CelType = simpleType("duration", "google.protobuf.Duration");
export const DYN: CelType = simpleType("dyn");
export const ERROR: CelType = simpleType("error", "!error!");
export const INT: CelType = simpleType("int");
export const NULL: CelType = simpleType("null", "null_type");
export const STRING: CelType = simpleType("string");
export const TIMESTAMP: CelType = simpleType("timestamp", "google.protobuf.Timestamp");
export const TYPE: CelType = simpleType("type");
export const UINT: CelType = simpleType("uint");

export function listOf(item: CelType): CelType {
  return { kind: "list", name: "list", params: [item] };
}

export function mapOf(key: CelType, value: CelType): CelType {
  return { kind: "map", name: "map", params: [key, value] };
}

export function typeOfType(type: CelType): CelType {
  return { kind: "type", name: "type", params: [type] };
}

export function structType(name: string): CelType {
  return simpleType("struct", name);
}

export function opaqueType(name: string, params: readonly CelType[] = NONE): CelType {
  return { kind: "opaque", name, params };
}

export function typeParam(name: string): CelType {
  return simpleType("param", name);
}

export function nullable(type: CelType): CelType {
  return { ...type, isNullable: true };
}

const OPTIONAL = "optional_type";

export function optionalOf(type: CelType): CelType {
  return opaqueType(OPTIONAL, [type]);
}

/** The type inside an optional. Undefined if the type is not an optional. */
export function unwrapOptionalType(type: CelType): CelType | undefined {
  return type.kind === "opaque" && type.name === OPTIONAL ? type.params[0] : undefined;
}

export function isDyn({ kind }: CelType): boolean {
  return kind === "dyn" || kind === "any";
}

export function isSameType(a: CelType, b: CelType): boolean {
  return (
    a === b ||
    (a.kind === b.kind &&
      a.name === b.name &&
      (a.isNullable ?? false) === (b.isNullable ?? false) &&
      a.params.length === b.params.length &&
      a.params.every((param, i) => isSameType(param, b.params[i] ?? ERROR)))
  );
}

const SHORT: Partial<Readonly<Record<TypeKind, string>>> = {
  any: "any",
  duration: "duration",
  null: "null",
  timestamp: "timestamp",
};

/** The type's name in messages of the checker, for example `list(int)`. */
export function typeText(type: CelType): string {
  const name = SHORT[type.kind] ?? type.name;
  if (type.isNullable) return `wrapper(${name})`;
  return type.params.length === 0 ? name : `${name}(${type.params.map(typeText).join(", ")})`;
}

const NAMED: ReadonlyMap<string, CelType> = new Map([
  ["any", ANY],
  ["bool", BOOL],
  ["bytes", BYTES],
  ["double", DOUBLE],
  ["duration", DURATION],
  ["dyn", DYN],
  ["int", INT],
  ["null", NULL],
  ["string", STRING],
  ["timestamp", TIMESTAMP],
  ["type", TYPE],
  ["uint", UINT],
]);

/** Parses a type of a signature. A single capital letter is a type parameter, chosen anew for each call. */
export function parseType(text: string): CelType {
  const [, name = "", inner] = /^([\w.]+)(?:<(.*)>)?$/.exec(text.trim()) ?? [];
  const params = inner === undefined ? [] : splitTypes(inner).map(parseType);
  const [first = DYN, second = DYN] = params;
  if (name === "list") return listOf(first);
  if (name === "map") return mapOf(first, second);
  if (name === "optional") return optionalOf(first);
  if (name === "type" && params.length > 0) return typeOfType(first);
  if (/^[A-Z]$/.test(name)) return typeParam(name);
  return NAMED.get(name) ?? opaqueType(name, params);
}

/** Splits at the commas outside of brackets. */
export function splitTypes(text: string): readonly string[] {
  const parts: string[] = [];
  let depth = 0;
  let part = "";
  for (const char of text) {
    if (char === "<") depth++;
    if (char === ">") depth--;
    if (char === "," && depth === 0) {
      parts.push(part);
      part = "";
    } else part += char;
  }
  return part.trim() === "" ? parts : [...parts, part];
}
