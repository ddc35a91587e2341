/**
 * Creates the OpenAPI definitions of a custom resource and its list (k8s.io/apiextensions-apiserver
 * pkg/controller/openapi/builder).
 */
import type { Tree } from "@sagong/api/codec";
import type { CustomResourceDefinitionVersion } from "@sagong/api/gen/apiextensions-v1";
import { type Dialect, LIST_META, objectProperties, referenceTo } from "@sagong/api/openapi";
import type { JSONSchemaProps } from "@sagong/api/structural";
import { publishedSchema } from "./published-schema.ts";

export interface CustomNames {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly kind: string;
  readonly listKind: string;
  /** Name of the kind's definition, such as `com.example.v1.CronTab`. */
  readonly typeName: string;
}

export function customDocuments(
  version: CustomResourceDefinitionVersion,
  names: CustomNames,
  dialect: Dialect,
): Readonly<Record<string, Tree>> {
  const { typeName, kind, listKind } = names;
  const listName = `${typeName.slice(0, -kind.length)}${listKind}`;
  const selectable = (version.selectableFields ?? []).map(({ jsonPath }) => ({
    fieldPath: jsonPath.replace(/^\./, ""),
  }));
  const fields = selectable.length > 0 ? { "x-kubernetes-selectable-fields": selectable } : {};
  return {
    [typeName]: { ...objectDocument(version, dialect), ...gvkOf(names, kind), ...fields },
    [listName]: { ...listDocument(names, dialect), ...gvkOf(names, listKind), ...fields },
  };
}

function objectDocument({ schema }: CustomResourceDefinitionVersion, dialect: Dialect): Tree {
  const props = schema?.openAPIV3Schema as JSONSchemaProps | undefined; // Validated against this type.
  const isOpen = props?.["x-kubernetes-preserve-unknown-fields"] === true;
  // Lists no properties, because kubectl would refuse all fields that are not listed.
  if (!props || (isOpen && dialect === "v2")) return { type: "object" };
  const published = publishedSchema(props, dialect);
  const properties = { ...(published["properties"] as Tree), ...objectProperties(dialect) };
  return { ...published, properties };
}

function listDocument(names: CustomNames, dialect: Dialect): Tree {
  const { typeName, kind, listKind, resource } = names;
  return {
    description: `${listKind} is a list of ${kind}`,
    type: "object",
    required: ["items"],
    properties: {
      ...objectProperties(dialect, LIST_META),
      items: {
        description: `List of ${resource}.`,
        type: "array",
        items: referenceTo(typeName, dialect),
      },
    },
  };
}

function gvkOf({ group, version }: CustomNames, kind: string): Tree {
  return { "x-kubernetes-group-version-kind": [{ group, version, kind }] };
}
