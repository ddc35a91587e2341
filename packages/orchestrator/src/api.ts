// The Kubernetes API's types and rules.
export * from "@sagong/api";
export {
  elementOf,
  type GroupVersionKind,
  resolved,
  schemaOfKind,
  type TypeDocument,
  type TypeSchema,
  typeText,
} from "@sagong/api/openapi/type-schema";
export {
  POD_CHECK_PATH,
  podCheckFailure,
  type PodCheckResult,
  type PodCheckStep,
} from "@sagong/api/types/pod-check";
