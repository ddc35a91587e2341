import { readFileSync } from "node:fs";
import { Schema, type SchemaFacts } from "./schema/schema.ts";

let loaded: Schema | undefined;

/**
 * Loads the bundled schema, which covers Kubernetes' own API and the other projects' APIs that
 * Sagong serves. The whole process shares one instance, because the schema is never modified and
 * caches derived data.
 */
export function loadSchema(): Schema {
  return (loaded ??= readSchema());
}

function readSchema(): Schema {
  const kubernetes = read(new URL("../schema/kubernetes.json", import.meta.url));
  const gateway = read(new URL("../schema/gateway-1.json", import.meta.url));
  const snapshot = read(new URL("../schema/snapshot-1.json", import.meta.url));
  return new Schema({
    ...kubernetes,
    resources: [...kubernetes.resources, ...gateway.resources, ...snapshot.resources],
    types: { ...kubernetes.types, ...gateway.types, ...snapshot.types },
  });
}

function read(path: URL): SchemaFacts {
  return JSON.parse(readFileSync(path, "utf8")) as SchemaFacts; // The file belongs to this package.
}
