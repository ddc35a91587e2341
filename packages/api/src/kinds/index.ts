/** The built-in kinds, each with its rules. */
export { MUTATING_ADMISSION_POLICY } from "./admissionregistration/mutating-admission-policy.ts";
export { MUTATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/mutating-admission-policy-binding.ts";
export { VALIDATING_ADMISSION_POLICY } from "./admissionregistration/validating-admission-policy.ts";
export { VALIDATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/validating-admission-policy-binding.ts";
export {
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "./admissionregistration/webhook-configurations.ts";
export { approvalConditions } from "./apiextensions/api-approval.ts";
export {
  CLEANUP_FINALIZER,
  CUSTOM_RESOURCE_DEFINITIONS,
} from "./apiextensions/custom-resource-definition.ts";
export {
  type DefinitionCondition,
  definitionCondition,
  isConditionTrue,
  withConditions,
} from "./apiextensions/definition-conditions.ts";
export { prepareSchemaChecks } from "./apiextensions/prepare-schema-checks.ts";
export { API_SERVICES, LOCALLY_AVAILABLE } from "./apiregistration/api-service.ts";
export { TOKEN_REVIEW } from "./authentication/token-review.ts";
export { userInfo } from "./authentication/user-info.ts";
export { SUBJECT_ACCESS_REVIEW } from "./authorization/subject-access-reviews.ts";
export { indexRanges } from "./batch/job-indexes.ts";
export { CONTROLLER_UID_LABELS, JOB_NAME_LABELS } from "./batch/job-labels.ts";
export { additionalVersionOf } from "./additional-version.ts";
export { BUILT_IN_KINDS } from "./built-in-kinds.ts";
export { CERTIFICATE_SIGNING_REQUEST } from "./certificates/certificate-signing-request.ts";
export { pemBlock } from "./certificates/certificate-signing-request-rules.ts";
export { NAME } from "./columns.ts";
export { LEASE } from "./coordination/lease.ts";
export { CONFIG_MAP } from "./core/config-map.ts";
export { withoutMatchedLabels } from "./core/match-label-keys.ts";
export { NAMESPACE } from "./core/namespace.ts";
export { NODE } from "./core/node.ts";
export { PERSISTENT_VOLUME_CLAIM } from "./core/persistent-volume-claim.ts";
export { applyPodDefaults, POD } from "./core/pod.ts";
export { withCondition } from "./core/pod-condition.ts";
export { RESOURCE_QUOTA } from "./core/resource-quota.ts";
export { SERVICE, serviceKind } from "./core/service.ts";
export { SERVICE_ACCOUNT } from "./core/service-account.ts";
export {
  findInternalAnnotation,
  hasClusterIp,
  hasHealthCheck,
  hasNodePorts,
  isExternallyReachable,
  type ServiceSpec,
  allocatesNodePorts,
  sourceRangesOf,
} from "./core/service-types.ts";
export { ENDPOINT_SLICE, MANAGED_BY_LABEL, SERVICE_LABEL } from "./discovery/endpoint-slice.ts";
export { FLOW_SCHEMA } from "./flowcontrol/flow-schema.ts";
export { PRIORITY_LEVEL_CONFIGURATION } from "./flowcontrol/priority-level-configuration.ts";
export {
  type Column,
  type CustomKindDetails,
  isReview,
  type KindDefinition,
  listKindOf,
  type SubresourceAccessor,
  type KindValidationRules,
  type ServedKind,
  type StoredVersions,
  type WriteStrategy,
  type Subresource,
  type TokenError,
  type TokenUser,
  type Verb,
} from "./kind-definition.ts";
export {
  NODE_METRICS,
  type NodeMetrics,
  POD_METRICS,
  type PodMetrics,
  type ResourceUsage,
} from "./metrics/resource-metrics.ts";
export { allowsExternalBackends } from "./networking/external-backends.ts";
export { isCanary, pairCanary } from "./networking/canary-ingress.ts";
export type { PasswordHashes } from "./networking/htpasswd.ts";
export { type IngressPath, ingressPathsOf, isSamePath } from "./networking/ingress-paths.ts";
export {
  type AnnotationFault,
  type CanarySettings,
  type CorsSettings,
  isExpressionPath,
  isWrittenForNginx,
  type NginxSettings,
  parseNginxAnnotations,
  TEMPLATE_VARIABLE,
  URL_TEMPLATE,
  type UrlVariable,
} from "./networking/nginx-annotations.ts";
export {
  EXPRESSION_LENGTH_MAX,
  loadPathExpressionCompiler,
  type PathExpression,
  type PathExpressionCompiler,
} from "./networking/path-expression.ts";
export {
  EXPRESSION_SYNTAX,
  findForeignSettings,
  findProtectingAnnotation,
  type ForeignSettings,
} from "./networking/foreign-annotations.ts";
export {
  CONTROLLER_NAME,
  DEFAULT_CLASS_ANNOTATION,
  defaultIngressClassOf,
  isOurIngress,
} from "./networking/ingress-class.ts";
export { CLASS_ANNOTATION } from "./networking/ingress-rules.ts";
export { NETWORK_POLICY } from "./networking/network-policy.ts";
export {
  DEFAULT_SERVICE_CIDR,
  rangesOfServiceCidr,
  SERVICE_CIDR,
  SERVICE_CIDRS,
} from "./networking/service-cidr.ts";
export { disruptionDeniedReason, withDisruptionAllowed } from "./policy/disruption-allowed.ts";
export { POD_DISRUPTION_BUDGET } from "./policy/pod-disruption-budget.ts";
export {
  type ExpectedKind,
  inspectObject,
  type ObjectSource,
  type DecodedObject,
  readObject,
  type ReadOptions,
} from "./read-object.ts";
export { RESOURCE_CLAIM } from "./resource/resource-claim.ts";
export { SYSTEM_PRIORITY_CLASSES } from "./scheduling/system-priorities.ts";
export { defaultClassOf } from "./storage/storage-class.ts";
export {
  type MigrationPhase,
  migrationPhase,
  STORAGE_VERSION_MIGRATIONS,
} from "./storagemigration/storage-version-migration.ts";
export { storedTypeName } from "./stored-type.ts";
export { clientOwnedStrategy, type WithSpecAndStatus } from "./strategies.ts";
export { scaleSubresourceWithSelector, statusSubresource } from "./subresources.ts";
export { partialMetadata, rowOf, tableOf, type TableOptions } from "./table.ts";
export { validateCreate, validateStatus, validateUpdate } from "./validate-kind.ts";
export { COLLECTION_VERBS } from "./verbs.ts";

export { IGNORED_GATEWAY_RESOURCES } from "./support/field-support.ts";
export { unappliedWarnings } from "./support/unapplied-warnings.ts";
