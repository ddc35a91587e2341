/** Selectable fields of custom resources (KEP-4358). */
import type {
  CustomResourceDefinitionVersion,
  JSONSchemaProps,
} from "../../gen/apiextensions-v1.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const MAX_FIELDS = 8;
const TYPES = ["boolean", "integer", "string"];

export function checkSelectableFields(
  { selectableFields: fields = [], schema }: Given<CustomResourceDefinitionVersion>,
  at: string,
  errors: FieldErrors,
): void {
  const root = schema?.openAPIV3Schema;
  if (!root) return; // Another rule reports the missing schema.
  const known = new Set<string>();
  for (const [i, { jsonPath = "" }] of fields.entries()) {
    const place = `${at}[${i}].jsonPath`;
    const wrong = (why: string): void => errors.invalid(place, jsonPath, why);
    if (jsonPath === "") {
      errors.required(place);
      continue;
    }
    const found = schemaAt(root as JSONSchemaProps, jsonPath); // Decoded as this type.
    if (typeof found === "string") {
      wrong(`is an invalid path: ${found}`);
      continue;
    }
    if (/^\.metadata\b/.test(jsonPath)) wrong("must not point to fields in metadata");
    if (!TYPES.includes(found.type ?? "")) {
      wrong(
        "must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.",
      );
    }
    if (known.has(jsonPath)) errors.duplicate(place, jsonPath);
    known.add(jsonPath);
  }
  if (known.size > MAX_FIELDS) errors.tooMany(at, known.size, MAX_FIELDS);
}

/** The schema at the path, or a description of the error if there is none. */
function schemaAt(root: JSONSchemaProps, path: string): JSONSchemaProps | string {
  if (!/^(?:\.[\w$-]+)+$/.test(path)) return "expected names, each behind a dot";
  let at = root;
  for (const name of path.slice(1).split(".")) {
    const next = Object.hasOwn(at.properties ?? {}, name) ? at.properties?.[name] : undefined;
    if (!next) return "does not refer to a valid field";
    at = next;
  }
  return at;
}
