/**
 * Converts the schema's types to OpenAPI definitions of version 2 or 3. Kubernetes' extensions name
 * each type's kind, and say how its lists and maps are merged.
 */
import type { ServedKind } from "../kinds/kind-definition.ts";
import {
  type FieldFacts,
  isListType,
  type Schema,
  type TypeFacts,
  type TypeRef,
} from "../schema/schema.ts";
import { descriptionOf } from "./descriptions.ts";
import { type Dialect, LIST_META, OBJECT_META, referenceTo } from "./object-properties.ts";

export type Document = Record<string, unknown>;

/** The types of `kinds` and all types that they refer to, by full name. */
export function typeDefinitions(
  schema: Schema,
  kinds: readonly Pick<ServedKind, "custom" | "group" | "kind" | "version">[],
  dialect: Dialect,
): Document {
  const documents: Document = {};
  const collector = { schema, documents, dialect };
  for (const kind of kinds) {
    const name = schema.typeNameOf(kind);
    if (name === undefined) continue;
    if (kind.custom) {
      Object.assign(documents, kind.custom.documents(dialect));
      addType(collector, OBJECT_META);
      addType(collector, LIST_META);
    } else {
      addType(collector, name);
      const listName = listTypeNameOf(schema, kind);
      if (listName !== undefined) addType(collector, listName);
    }
  }
  return documents;
}

/** The name of the list type. Undefined for kinds without lists, such as reviews. */
export function listTypeNameOf(
  schema: Schema,
  resource: Pick<ServedKind, "custom" | "group" | "kind" | "version">,
): string | undefined {
  const { custom, kind } = resource;
  if (!custom) return schema.typeNameOf({ ...resource, kind: `${kind}List` });
  const name = schema.typeNameOf(resource);
  return name === undefined ? undefined : `${name.slice(0, -kind.length)}${custom.listKind}`;
}

interface DefinitionCollector {
  readonly schema: Schema;
  readonly documents: Document;
  readonly dialect: Dialect;
}

function addType(collector: DefinitionCollector, name: string): void {
  const { schema, documents } = collector;
  if (documents[name] !== undefined) return;
  const facts = schema.typeOf(name);
  if (!facts) return;
  documents[name] = {}; // Set first, because types can refer to themselves.
  documents[name] = { ...descriptionProperty(name), ...typeDocument(collector, facts, name) };
}

function descriptionProperty(type: string, field?: string): Document {
  const description = descriptionOf(type, field);
  return description === undefined ? {} : { description };
}

function typeDocument(collector: DefinitionCollector, facts: TypeFacts, name: string): Document {
  if (!facts.fields) return scalarDocument(collector, facts);
  const fields = Object.entries(facts.fields);
  const required = fields.filter(([, field]) => isRequired(field)).map(([field]) => field);
  const properties = Object.fromEntries(
    fields.map(([field, one]) => [
      field,
      { ...descriptionProperty(name, field), ...fieldDocument(collector, one) },
    ]),
  );
  return {
    type: "object",
    // Go clients drop an empty map, so the document would change when they write it again.
    ...(fields.length > 0 ? { properties } : {}),
    ...(required.length > 0 ? { required } : {}),
    ...(facts.gvk
      ? {
          "x-kubernetes-group-version-kind": facts.gvk.map(([group, version, kind]) => ({
            group,
            version,
            kind,
          })),
        }
      : {}),
    ...(facts.mapType ? { "x-kubernetes-map-type": facts.mapType } : {}),
  };
}

function isRequired({ required, openapi }: FieldFacts): boolean {
  return openapi === undefined ? required === true : openapi === "required";
}

function scalarDocument({ dialect }: DefinitionCollector, { type, format }: TypeFacts): Document {
  if (format === "int-or-string") {
    return dialect === "v2"
      ? { type: "string", format }
      : { format, oneOf: [{ type: "integer" }, { type: "string" }] };
  }
  if (type === "any") return {};
  return { type, ...(format ? { format } : {}) };
}

function fieldDocument(collector: DefinitionCollector, field: FieldFacts): Document {
  return {
    ...refDocument(collector, field.type),
    ...(field.listType ? { "x-kubernetes-list-type": field.listType } : {}),
    ...(field.listMapKeys ? { "x-kubernetes-list-map-keys": field.listMapKeys } : {}),
    ...(field.mapType ? { "x-kubernetes-map-type": field.mapType } : {}),
    ...(field.patchStrategy ? { "x-kubernetes-patch-strategy": field.patchStrategy } : {}),
    ...(field.patchMergeKey ? { "x-kubernetes-patch-merge-key": field.patchMergeKey } : {}),
  };
}

function refDocument(collector: DefinitionCollector, type: TypeRef): Document {
  if (typeof type !== "string") {
    return isListType(type)
      ? { type: "array", items: refDocument(collector, type[0]) }
      : { type: "object", additionalProperties: refDocument(collector, type["*"]) };
  }
  const { schema, dialect } = collector;
  if (schema.typeOf(type)) {
    addType(collector, type);
    const reference = referenceTo(type, dialect);
    // In version 2, a reference cannot have other properties next to it.
    return dialect === "v2" ? reference : { allOf: [reference], default: {} };
  }
  const [kind, format] = type.split(":");
  return { type: kind, ...(format ? { format } : {}) };
}
