/** OpenAPI documents. */
export { encodeOpenApiV2 } from "./encode-openapi-v2.ts";
export { type Dialect, LIST_META, objectProperties, referenceTo } from "./object-properties.ts";
export { openApiV2 } from "./openapi-v2.ts";
export { groupVersionPath, openApiV3 } from "./openapi-v3.ts";
export { withRemoteOpenApi } from "./remote-openapi.ts";
export {
  elementOf,
  type GroupVersionKind,
  resolveReference,
  schemaOfKind,
  type TypeDocument,
  type TypeSchema,
  typeText,
} from "./type-schema.ts";
