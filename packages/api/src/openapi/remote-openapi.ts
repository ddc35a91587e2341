/**
 * Merges other servers' OpenAPI v2 documents into our own. Keeps only what clients use: each path's
 * kind, and the type fields that `encode-openapi-v2.ts` supports. Pure.
 */
import { isRecord, recordOrEmpty } from "@sagong/base";
import type { Document } from "./type-definitions.ts";

export interface RemoteOpenApiV2 {
  readonly paths: Document;
  readonly definitions: Document;
}

const REFERENCE = "#/definitions/";
const METHODS = ["get", "put", "post", "delete", "patch"] as const;

/** Adds the remote documents. A remote type gets a new name if its name is already used for a different type. */
export function withRemoteOpenApi(own: Document, remote: readonly RemoteOpenApiV2[]): Document {
  const paths: Record<string, unknown> = { ...recordOrEmpty(own["paths"]) };
  const definitions: Record<string, unknown> = { ...recordOrEmpty(own["definitions"]) };
  for (const theirs of remote) {
    const names = new Map<string, string>();
    for (const [name, value] of Object.entries(theirs.definitions)) {
      const isSame = JSON.stringify(schemaOf(value, names)) === JSON.stringify(definitions[name]);
      if (name in definitions && !isSame) names.set(name, findUnusedName(name, definitions));
    }
    for (const [name, value] of Object.entries(theirs.definitions))
      definitions[names.get(name) ?? name] ??= schemaOf(value, names);
    for (const [path, item] of Object.entries(theirs.paths))
      paths[path] ??= pathOf(recordOrEmpty(item));
  }
  return { ...own, paths, definitions };
}

function findUnusedName(name: string, taken: Readonly<Record<string, unknown>>): string {
  let at = 2;
  while (`${name}_v${at}` in taken) at++;
  return `${name}_v${at}`;
}

function pathOf(item: Document): Document {
  const operations = METHODS.flatMap((method) => {
    const operation = item[method];
    return operation === undefined
      ? []
      : [[method, operationOf(recordOrEmpty(operation))] as const];
  });
  return Object.fromEntries(operations);
}

function operationOf(operation: Document): Document {
  const responses = { "200": { description: "OK" } };
  return { ...extensionsOf(operation), parameters: [], responses };
}

function extensionsOf(value: Document): Document {
  return Object.fromEntries(Object.entries(value).filter(([name]) => name.startsWith("x-")));
}

function schemaOf(value: unknown, names: ReadonlyMap<string, string>): Document {
  const { $ref, format, required, additionalProperties, type, items, properties, ...rest } =
    recordOrEmpty(value);
  const schema = (inner: unknown): Document => schemaOf(inner, names);
  const reference = typeof $ref === "string" ? $ref.slice(REFERENCE.length) : undefined;
  return {
    ...extensionsOf(rest),
    ...(reference === undefined ? {} : { $ref: REFERENCE + (names.get(reference) ?? reference) }),
    ...(typeof format === "string" ? { format } : {}),
    ...(Array.isArray(required) ? { required } : {}),
    ...(isRecord(additionalProperties)
      ? { additionalProperties: schema(additionalProperties) }
      : {}),
    ...(typeof type === "string" ? { type } : {}),
    ...(isRecord(items) ? { items: schema(items) } : {}),
    ...(isRecord(properties)
      ? {
          properties: Object.fromEntries(
            Object.entries(properties).map(([name, inner]) => [name, schema(inner)]),
          ),
        }
      : {}),
  };
}
