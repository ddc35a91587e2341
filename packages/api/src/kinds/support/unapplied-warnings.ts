/** Warnings about fields and annotations that Sagong does not apply, from `field-support.ts`. */
import { isRecord } from "@sagong/base";
import type { Tree } from "../../codec/json-tree.ts";
import type { Schema } from "../../schema/schema.ts";
import { mapTypes, pathText } from "../../types/map-types.ts";
import { isInternalAnnotation } from "../core/service-types.ts";
import { APPLIED_ANNOTATIONS, FIELD_SUPPORT, type ReportedFields } from "./field-support.ts";

const WARNED: ReadonlyMap<string, readonly ReportedFields[]> = new Map(
  Object.entries(FIELD_SUPPORT).flatMap(([name, { reported = [] }]) => {
    const rows = reported.filter(({ by }) => by === "warning");
    return rows.length === 0 ? [] : [[`io.k8s.api.${name}`, rows] as const];
  }),
);
const WANTED: ReadonlySet<string> = new Set(WARNED.keys());

/** An update gets only the warnings that the object did not have before. */
export function unappliedWarnings(
  { schema, typeName }: { readonly schema: Schema; readonly typeName: string },
  object: object,
  before?: object,
): string[] {
  const warnings: string[] = [];
  mapTypes({ schema, typeName, wanted: WANTED, done: before }, object, (type, value, at) => {
    if (!isRecord(value)) return value;
    for (const row of WARNED.get(type) ?? []) {
      for (const step of findSetFields(row, value))
        warnings.push(`${pathText({ parent: at, step })}: not applied by Sagong: ${row.why}`);
    }
    return value;
  });
  if (!before || warnings.length === 0) return warnings;
  const old = new Set(unappliedWarnings({ schema, typeName }, before));
  return warnings.filter((warning) => !old.has(warning));
}

function findSetFields({ fields, annotation = "", when }: ReportedFields, owner: Tree): string[] {
  const found = fields
    ? fields.split(" ").filter((field) => owner[field])
    : findAnnotations(annotation, owner["metadata"]).map((key) => `metadata.annotations[${key}]`);
  return found.length === 0 || !when || when(owner) ? found : [];
}

function findAnnotations(pattern: string, metadata: unknown): string[] {
  const annotations = isRecord(metadata) ? metadata["annotations"] : undefined;
  return Object.entries(annotations ?? {})
    .filter((entry) => !isInternalAnnotation(entry))
    .map(([key]) => key)
    .filter((key) => (pattern.endsWith("/") ? key.startsWith(pattern) : key === pattern))
    .filter((key) => !APPLIED_ANNOTATIONS.includes(key));
}
