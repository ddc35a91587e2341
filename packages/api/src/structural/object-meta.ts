/** The schema for the metadata of custom resources and embedded objects. */
import type { JSONSchemaProps } from "./json-schema-props.ts";
import { structuralNode, type StructuralNode } from "./structural-node.ts";

const TEXT: JSONSchemaProps = { type: "string" };
const TEXTS: JSONSchemaProps = { type: "object", additionalProperties: TEXT };
const WHOLE: JSONSchemaProps = { type: "integer" };
const FLAG: JSONSchemaProps = { type: "boolean" };

export const OBJECT_META: StructuralNode = structuralNode({
  type: "object",
  properties: {
    name: TEXT,
    generateName: TEXT,
    namespace: TEXT,
    selfLink: TEXT,
    uid: TEXT,
    resourceVersion: TEXT,
    generation: WHOLE,
    creationTimestamp: TEXT,
    deletionTimestamp: TEXT,
    deletionGracePeriodSeconds: WHOLE,
    labels: TEXTS,
    annotations: TEXTS,
    finalizers: { type: "array", items: TEXT },
    ownerReferences: objectListSchema({
      apiVersion: TEXT,
      kind: TEXT,
      name: TEXT,
      uid: TEXT,
      controller: FLAG,
      blockOwnerDeletion: FLAG,
    }),
    managedFields: objectListSchema({
      manager: TEXT,
      operation: TEXT,
      apiVersion: TEXT,
      time: TEXT,
      fieldsType: TEXT,
      fieldsV1: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
      subresource: TEXT,
    }),
  },
});

function objectListSchema(properties: Readonly<Record<string, JSONSchemaProps>>): JSONSchemaProps {
  return { type: "array", items: { type: "object", properties } };
}
