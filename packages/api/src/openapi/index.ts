/** OpenAPI documents. */
export { encodeOpenApiV2 } from "./encode-openapi-v2.js";
export { type Dialect, LIST_META, objectProperties, referenceTo } from "./object-properties.js";
export { openApiV2 } from "./openapi-v2.js";
export { groupVersionPath, openApiV3 } from "./openapi-v3.js";
export { withRemoteOpenApi } from "./remote-openapi.js";
export {
  elementOf,
  type GroupVersionKind,
  resolveReference,
  schemaOfKind,
  type TypeDocument,
  type TypeSchema,
  typeText,
} from "./type-schema.js";
