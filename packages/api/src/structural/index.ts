/** Schemas of custom resources. */
export { checkCustomSchema } from "./check-schema-once.js";
export { compileCustomSchema, type CustomSchema } from "./custom-schema.js";
export { customKindTypes } from "./custom-kind-types.js";
export type { JSONSchemaProps } from "./json-schema-props.js";
export { loadSchemaRules } from "./load-schema-rules.js";
export { prune } from "./prune.js";
export { structuralNode } from "./structural-node.js";
