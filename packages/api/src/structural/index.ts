/** Schemas of custom resources. */
export { checkCustomSchema } from "./check-schema-once.ts";
export { compileCustomSchema, type CustomSchema } from "./custom-schema.ts";
export { customKindTypes } from "./custom-kind-types.ts";
export type { JSONSchemaProps } from "./json-schema-props.ts";
export { loadSchemaRules } from "./load-schema-rules.ts";
export { prune } from "./prune.ts";
export { structuralNode } from "./structural-node.ts";
