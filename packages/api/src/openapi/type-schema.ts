/** The parts of OpenAPI v3 documents that describe types, in the form that API servers use. */
import { isRecord } from "@sagong/base";

export interface TypeSchema {
  readonly description?: string;
  readonly type?: string;
  readonly format?: string;
  readonly $ref?: string;
  /** Used for a reference that has its own description or default. */
  readonly allOf?: readonly TypeSchema[];
  readonly items?: TypeSchema;
  readonly additionalProperties?: TypeSchema | boolean;
  readonly properties?: Readonly<Record<string, TypeSchema>>;
  readonly required?: readonly string[];
  readonly enum?: readonly string[];
  readonly "x-kubernetes-int-or-string"?: boolean;
  readonly "x-kubernetes-group-version-kind"?: readonly GroupVersionKind[];
}

export interface GroupVersionKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

export interface TypeDocument {
  readonly components?: { readonly schemas?: Readonly<Record<string, TypeSchema>> };
}

const REFERENCE = "#/components/schemas/";

/** The type of a kind; undefined if the document does not contain it. */
export function schemaOfKind(
  { components }: TypeDocument,
  wanted: GroupVersionKind,
): TypeSchema | undefined {
  return Object.values(components?.schemas ?? {}).find((schema) =>
    schema["x-kubernetes-group-version-kind"]?.some(
      ({ group, version, kind }) =>
        group === wanted.group && version === wanted.version && kind === wanted.kind,
    ),
  );
}

/** Name of the referenced type in the document, if any. */
function referenceOf({ $ref, allOf }: TypeSchema): string | undefined {
  return ($ref ?? allOf?.find((one) => one.$ref !== undefined)?.$ref)?.replace(REFERENCE, "");
}

/**
 * Resolves the schema's reference. The schema's own description overrides the referenced type's
 * description.
 */
export function resolveReference(document: TypeDocument, schema: TypeSchema): TypeSchema {
  const name = referenceOf(schema);
  const target = name === undefined ? undefined : document.components?.schemas?.[name];
  if (!target) return schema;
  const { description = target.description } = schema;
  return { ...target, ...(description === undefined ? {} : { description }) };
}

/** The element type of nested lists and maps, or the type itself. */
export function elementOf(document: TypeDocument, schema: TypeSchema): TypeSchema {
  const { items, additionalProperties } = resolveReference(document, schema);
  const inner = items ?? (isRecord(additionalProperties) ? additionalProperties : undefined);
  return inner ? elementOf(document, inner) : resolveReference(document, schema);
}

/** Type name in Go's notation: `string`, `[]Container`, `map[string]string`. */
export function typeText(document: TypeDocument, schema: TypeSchema): string {
  const { items, additionalProperties, type, properties } = resolveReference(document, schema);
  if (items) return `[]${typeText(document, items)}`;
  if (isRecord(additionalProperties))
    return `map[string]${typeText(document, additionalProperties)}`;
  const name = referenceOf(schema)?.split(".").at(-1);
  if (name !== undefined && (properties !== undefined || type === undefined || type === "object"))
    return name;
  return type === undefined || type === "object" ? "Object" : type;
}
