/** Exposes Kubernetes' kinds as CEL types, so that the type checker finds misspelled fields. */
import { isListType, type Schema, type TypeRef } from "../schema/schema.ts";
import { NO_TYPES, type TypeProvider } from "./language/environment.ts";
import {
  BOOL,
  type CelType,
  DOUBLE,
  DYN,
  INT,
  listOf,
  mapOf,
  STRING,
  structType,
  TIMESTAMP,
} from "./language/types.ts";

const SCALARS: readonly (readonly [prefix: string, type: CelType])[] = [
  ["string", STRING],
  ["integer", INT],
  ["boolean", BOOL],
  ["number", DOUBLE],
];

export function schemaTypes(schema: Schema): TypeProvider {
  const typeOf = (ref: TypeRef): CelType => {
    if (isListType(ref)) return listOf(typeOf(ref[0]));
    if (typeof ref !== "string") return mapOf(STRING, typeOf(ref["*"]));
    const { fields, type, format } = schema.typeOf(ref) ?? { type: ref };
    if (fields) return structType(ref);
    if (format === "date-time") return TIMESTAMP;
    if (format !== undefined) return DYN; // A number or a string.
    return SCALARS.find(([prefix]) => type?.startsWith(prefix))?.[1] ?? DYN;
  };
  return {
    ...NO_TYPES,
    find: (name) => (schema.typeOf(name)?.fields ? structType(name) : undefined),
    fieldType: (type, name) => {
      const fields = schema.typeOf(type)?.fields ?? {};
      const field = Object.hasOwn(fields, name) ? fields[name] : undefined;
      return field && typeOf(field.type);
    },
  };
}
