/** Warnings about formats in a definition's schemas that no check knows, and that have no effect. */
import type { CustomResourceDefinition } from "../../gen/apiextensions-v1.ts";
import { formatCheck } from "../../meta/value-formats.ts";
import type { JSONSchemaProps } from "../../structural/json-schema-props.ts";

/** An update gets warnings only for the formats that it adds. */
export function formatWarnings(
  now: CustomResourceDefinition,
  before: CustomResourceDefinition | undefined,
): string[] {
  const formats = findUnknownFormats(now);
  const known = before && formats.size > 0 ? findUnknownFormats(before) : undefined;
  return [...formats]
    .filter((format) => !known?.has(format))
    .map((format) => `unrecognized format ${JSON.stringify(format)}`);
}

function findUnknownFormats({ spec }: CustomResourceDefinition): ReadonlySet<string> {
  const formats = new Set<string>();
  const visit = (schema: JSONSchemaProps | boolean | undefined): void => {
    if (typeof schema !== "object") return;
    const { type, format, properties = {}, allOf = [], anyOf = [], oneOf = [] } = schema;
    if (format && !isKnownFormat(type, format)) formats.add(format);
    const single = [schema.items, schema.additionalProperties, schema.not].flat();
    for (const list of [single, Object.values(properties), allOf, anyOf, oneOf])
      for (const child of list) visit(child);
  };
  for (const { schema } of spec.versions)
    visit(schema?.openAPIV3Schema as JSONSchemaProps | undefined); // Validation has accepted it.
  return formats;
}

function isKnownFormat(type: string | undefined, format: string): boolean {
  if (type === "integer") return format === "int32" || format === "int64";
  if (type === "number") return format === "float" || format === "double";
  return (!type || type === "string") && formatCheck(format) !== undefined;
}
