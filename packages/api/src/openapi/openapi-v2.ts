/**
 * Builds the OpenAPI v2 document for all served kinds. Clients fall back to it from version 3. For
 * example, kubectl looks up unknown kinds here before it reports that they do not exist.
 */
import type { Schema } from "../schema/schema.ts";
import type { ServedKind } from "../kinds/kind-definition.ts";
import { groupVersionPath } from "./openapi-v3.ts";
import { referenceTo } from "./object-properties.ts";
import { type Document, listTypeNameOf, typeDefinitions } from "./type-definitions.ts";

export function openApiV2(schema: Schema, resources: readonly ServedKind[]): Document {
  return {
    swagger: "2.0",
    info: { title: "Kubernetes", version: `v${schema.facts.kubernetes}` },
    paths: Object.fromEntries(resources.flatMap((resource) => pathsOf(schema, resource))),
    definitions: typeDefinitions(schema, resources, "v2"),
  };
}

const TEXT_MEDIA = ["application/json", "application/yaml"];
const MEDIA = [...TEXT_MEDIA, "application/vnd.kubernetes.protobuf"];
const QUERY = ["pretty", "dryRun", "fieldManager", "fieldValidation"].map((name) =>
  parameter(name, "query"),
);

function parameter(name: string, where: "query" | "path"): Document {
  const required = where === "path" ? { required: true } : {};
  return { name, in: where, type: "string", uniqueItems: true, ...required };
}

function pathsOf(schema: Schema, resource: ServedKind): [string, Document][] {
  const { group, version, kind, namespaced } = resource;
  const reference = referenceTo(schema.typeNameOf(resource) ?? "", "v2");
  const listName = listTypeNameOf(schema, resource);
  const list = listName === undefined ? reference : referenceTo(listName, "v2");
  // kubectl chooses the patch type from this list.
  const patches = resource.custom ? CUSTOM_PATCHES : PATCHES;
  const body = { name: "body", in: "body", required: true, schema: reference };
  const operation = (action: string): Document => ({
    consumes: action === "patch" ? patches : ["*/*"],
    produces: resource.custom ? TEXT_MEDIA : MEDIA,
    parameters:
      action === "get" || action === "list" || action === "delete" ? [] : [body, ...QUERY],
    responses: { "200": { description: "OK", schema: action === "list" ? list : reference } },
    "x-kubernetes-action": action,
    "x-kubernetes-group-version-kind": { group, version, kind },
  });
  const places = namespaced ? [parameter("namespace", "path")] : [];
  const root = `/${groupVersionPath(resource)}`;
  const base = `${root}${namespaced ? "/namespaces/{namespace}" : ""}/${resource.resource}`;
  const many = { get: operation("list"), post: operation("post"), parameters: places };
  const one = {
    get: operation("get"),
    put: operation("put"),
    patch: operation("patch"),
    delete: operation("delete"),
    parameters: [parameter("name", "path"), ...places],
  };
  return [
    [base, many],
    [`${base}/{name}`, one],
  ];
}

const CUSTOM_PATCHES = ["application/json-patch+json", "application/merge-patch+json"];
const PATCHES = [...CUSTOM_PATCHES, "application/strategic-merge-patch+json"];
