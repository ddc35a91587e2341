/**
 * Builds the OpenAPI v3 document of one group version from the schema. The document has everything
 * that kubectl needs for apply, diff and explain, including the query parameters that kubectl looks
 * for.
 */
import type { Schema } from "../schema/schema.ts";
import type { ServedKind } from "../kinds/kind-definition.ts";
import { referenceTo } from "./object-properties.ts";
import { type Document, listTypeNameOf, typeDefinitions } from "./type-definitions.ts";

/** The path of a group version in the index, for example `api/v1` or `apis/apps/v1`. */
export function groupVersionPath(resource: {
  readonly group: string;
  readonly version: string;
}): string {
  return resource.group === ""
    ? `api/${resource.version}`
    : `apis/${resource.group}/${resource.version}`;
}

export function openApiV3(schema: Schema, resources: readonly ServedKind[]): Document {
  const [first] = resources;
  const schemas = typeDefinitions(schema, resources, "v3");
  return {
    openapi: "3.0.0",
    info: { title: "Kubernetes", version: `v${schema.facts.kubernetes}` },
    paths: Object.fromEntries(
      resources.flatMap((resource) =>
        pathsOf(schema, resource, first ? groupVersionPath(first) : ""),
      ),
    ),
    components: { schemas },
  };
}

const QUERY = ["pretty", "dryRun", "fieldManager", "fieldValidation"].map((name) => ({
  name,
  in: "query",
  schema: { type: "string", uniqueItems: true },
}));

const MEDIA = ["application/json", "application/yaml", "application/vnd.kubernetes.protobuf"];

function pathsOf(schema: Schema, resource: ServedKind, root: string): [string, Document][] {
  const type = schema.typeNameOf(resource) ?? "";
  const kind = { group: resource.group, version: resource.version, kind: resource.kind };
  const contentOf = (name: string): Document =>
    Object.fromEntries(MEDIA.map((media) => [media, { schema: referenceTo(name, "v3") }]));
  const content = contentOf(type);
  const listContent = contentOf(listTypeNameOf(schema, resource) ?? type);
  const operation = (action: string): Document => ({
    "x-kubernetes-action": action,
    "x-kubernetes-group-version-kind": kind,
    ...(action === "get" || action === "list" ? {} : { parameters: QUERY }),
    ...(action === "post" || action === "put" ? { requestBody: { content } } : {}),
    responses: {
      "200": { description: "OK", content: action === "list" ? listContent : content },
    },
  });
  const base = `/${root}${resource.namespaced ? "/namespaces/{namespace}" : ""}/${resource.resource}`;
  return [
    [base, { get: operation("list"), post: operation("post") }],
    [
      `${base}/{name}`,
      {
        get: operation("get"),
        put: operation("put"),
        patch: operation("patch"),
        delete: operation("delete"),
      },
    ],
  ];
}
