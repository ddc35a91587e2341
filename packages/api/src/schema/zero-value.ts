import { isListType, type Schema, type TypeRef } from "./schema.ts";

const SCALARS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ["string", ""],
  ["integer", 0],
  ["number", 0],
  ["boolean", false],
]);

/**
 * Returns Go's zero value for the type. Times and types that can hold any value have the zero value
 * null.
 */
export function zeroValue(schema: Schema, type: TypeRef): unknown {
  if (typeof type !== "string") return isListType(type) ? [] : {};
  const facts = schema.typeOf(type);
  if (facts?.fields) return {};
  if (facts?.format === "int-or-string") return 0;
  if (facts?.format === "date-time") return null;
  if (type.endsWith(".Quantity")) return "0";
  return SCALARS.get((facts?.type ?? type).split(":")[0] ?? "") ?? null;
}
