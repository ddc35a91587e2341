/** Uses an OpenAPI v3 document to find the fields that are allowed at a path in an object. Pure. */
import {
  type GroupVersionKind,
  resolveReference,
  schemaOfKind,
  type TypeDocument,
  type TypeSchema,
  typeText,
} from "@sagong/api/openapi";
import { isRecord } from "@sagong/base";
import { yamlText } from "@sagong/client/objects";
import { type FieldHelp, type FieldList, ITEM } from "../../protocol/schema.ts";

const NOTHING: FieldList = { fields: [], values: [] };

/** Empty if the document does not describe the kind or the path. */
export function fieldsAt(
  document: TypeDocument,
  kind: GroupVersionKind,
  path: readonly string[],
): FieldList {
  let found = schemaOfKind(document, kind);
  for (const step of path) found = found && stepInto(resolveReference(document, found), step);
  if (!found) return NOTHING;
  const schema = resolveReference(document, found);
  const { properties = {}, required = [], additionalProperties } = schema;
  return {
    fields: Object.entries(properties).map(([name, field]) =>
      describeField(document, field, { name, isRequired: required.includes(name) }),
    ),
    anyField: isRecord(additionalProperties)
      ? describeField(document, additionalProperties, { name: "", isRequired: false })
      : undefined,
    values: valuesOf(schema),
  };
}

function stepInto(
  { items, properties = {}, additionalProperties }: TypeSchema,
  step: string,
): TypeSchema | undefined {
  if (step === ITEM) return items;
  if (Object.hasOwn(properties, step)) return properties[step];
  return isRecord(additionalProperties) ? additionalProperties : undefined;
}

function describeField(
  document: TypeDocument,
  field: TypeSchema,
  named: Pick<FieldHelp, "name" | "isRequired">,
): FieldHelp {
  const schema = resolveReference(document, field);
  const isIntOrString =
    schema["x-kubernetes-int-or-string"] === true || schema.format === "int-or-string";
  return {
    ...named,
    type: isIntOrString ? "integer or string" : typeText(document, field),
    form: formOf(schema),
    description: schema.description,
    values: valuesOf(schema),
  };
}

function formOf({ items, properties, additionalProperties, type }: TypeSchema): FieldHelp["form"] {
  if (items || type === "array") return "list";
  return properties || additionalProperties || type === "object" ? "map" : "value";
}

function valuesOf({ type, enum: allowed = [] }: TypeSchema): readonly string[] {
  const values: readonly unknown[] =
    type === "boolean" && allowed.length === 0 ? [true, false] : allowed;
  return values.map((value) => yamlText(value).trim());
}
