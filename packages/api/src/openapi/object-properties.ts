/** References between OpenAPI definitions, and the properties that all objects and all lists have. */
import type { Tree } from "../codec/json-tree.ts";
import { descriptionOf } from "./descriptions.ts";

export type Dialect = "v2" | "v3";

export const OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
export const LIST_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta";

/** A `$ref` to a type in the same document. */
export function referenceTo(name: string, dialect: Dialect): { readonly $ref: string } {
  return { $ref: `#/${dialect === "v2" ? "definitions" : "components/schemas"}/${name}` };
}

export function objectProperties(dialect: Dialect, metadataType: string = OBJECT_META): Tree {
  const reference = referenceTo(metadataType, dialect);
  return {
    apiVersion: { description: descriptionOf("", "apiVersion"), type: "string" },
    kind: { description: descriptionOf("", "kind"), type: "string" },
    metadata: {
      description:
        metadataType === LIST_META ? descriptionOf(LIST_META) : descriptionOf("", "metadata"),
      // In version 3, a reference cannot have other properties next to it.
      ...(dialect === "v2" ? reference : { allOf: [reference] }),
    },
  };
}
