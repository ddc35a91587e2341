/** Checks the types in parsed YAML, as Go does when it fills a struct. Pure. */
import { isBase64 } from "@sagong/api/codec";
import { isRecord } from "@sagong/base";

/** A scalar type, a list, or a mapping. The key `*` stands for all keys. */
export type Shape = keyof Scalars | readonly [Shape] | { readonly [key: string]: Shape };

export type Decoded<S> = S extends keyof Scalars
  ? Scalars[S]
  : S extends readonly [infer Item]
    ? readonly Decoded<Item>[]
    : S extends { readonly "*": infer Value }
      ? Readonly<Record<string, Decoded<Value>>>
      : { readonly [Key in keyof S]?: Decoded<S[Key]> };

interface Scalars {
  readonly text: string;
  readonly base64: string;
  readonly boolean: boolean;
  readonly any: unknown;
}

/** Drops fields that are unknown, null or "". Errors show no value, because it may be a secret. */
export function decodeFields<const S extends Shape>(
  value: unknown,
  shape: S,
  field: string,
): Decoded<S> {
  return decode(value, shape, field) as Decoded<S>; // `decode` follows the shape.
}

function decode(value: unknown, shape: Shape, field: string): unknown {
  const refuse = (expected: string): never => {
    const type = Array.isArray(value) ? "list" : typeof value;
    throw new Error(`${field}: expected ${expected}, found a value of type ${type}`);
  };
  if (shape === "any") return value;
  if (shape === "boolean") return typeof value === "boolean" ? value : refuse("true or false");
  if (typeof shape === "string") {
    const text = value ?? "";
    if (typeof text !== "string") return refuse("a text");
    return shape === "text" || isBase64(text) ? text : refuse("valid base64");
  }
  if (isListShape(shape)) {
    const items = value ?? [];
    if (!Array.isArray(items)) return refuse("a list");
    return items.map((item, index) => decode(item, shape[0], `${field}[${index}]`));
  }
  const fields = value ?? {};
  if (!isRecord(fields)) return refuse("a mapping");
  const decoded = Object.entries(fields).flatMap(([key, one]) => {
    const inner = Object.hasOwn(shape, key) ? shape[key] : shape["*"];
    return inner && one !== null ? [[key, decode(one, inner, `${field}.${key}`)]] : [];
  });
  return Object.fromEntries(decoded.filter(([, one]) => one !== ""));
}

function isListShape(shape: Shape): shape is readonly [Shape] {
  return Array.isArray(shape);
}
