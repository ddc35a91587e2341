/** The built-in kinds, each with its rules. */
export { MUTATING_ADMISSION_POLICY } from "./admissionregistration/mutating-admission-policy.js";
export { MUTATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/mutating-admission-policy-binding.js";
export { VALIDATING_ADMISSION_POLICY } from "./admissionregistration/validating-admission-policy.js";
export { VALIDATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/validating-admission-policy-binding.js";
export {
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "./admissionregistration/webhook-configurations.js";
export { approvalConditions } from "./apiextensions/api-approval.js";
export {
  CLEANUP_FINALIZER,
  CUSTOM_RESOURCE_DEFINITIONS,
} from "./apiextensions/custom-resource-definition.js";
export {
  type DefinitionCondition,
  definitionCondition,
  isConditionTrue,
  withConditions,
} from "./apiextensions/definition-conditions.js";
export { prepareSchemaChecks } from "./apiextensions/prepare-schema-checks.js";
export { API_SERVICES, LOCALLY_AVAILABLE } from "./apiregistration/api-service.js";
export { TOKEN_REVIEW } from "./authentication/token-review.js";
export { userInfo } from "./authentication/user-info.js";
export { SUBJECT_ACCESS_REVIEW } from "./authorization/subject-access-reviews.js";
export { indexRanges } from "./batch/job-indexes.js";
export { CONTROLLER_UID_LABELS, JOB_NAME_LABELS } from "./batch/job-labels.js";
export { additionalVersionOf } from "./additional-version.js";
export { BUILT_IN_KINDS } from "./built-in-kinds.js";
export { CERTIFICATE_SIGNING_REQUEST } from "./certificates/certificate-signing-request.js";
export { pemBlock } from "./certificates/certificate-signing-request-rules.js";
export { NAME } from "./columns.js";
export { LEASE } from "./coordination/lease.js";
export { CONFIG_MAP } from "./core/config-map.js";
export { withoutMatchedLabels } from "./core/match-label-keys.js";
export { NAMESPACE } from "./core/namespace.js";
export { NODE } from "./core/node.js";
export { PERSISTENT_VOLUME_CLAIM } from "./core/persistent-volume-claim.js";
export { applyPodDefaults, POD } from "./core/pod.js";
export { withCondition } from "./core/pod-condition.js";
export { RESOURCE_QUOTA } from "./core/resource-quota.js";
export { SERVICE, serviceKind } from "./core/service.js";
export { SERVICE_ACCOUNT } from "./core/service-account.js";
export {
  findInternalAnnotation,
  hasClusterIp,
  hasHealthCheck,
  hasNodePorts,
  isExternallyReachable,
  type ServiceSpec,
  allocatesNodePorts,
  sourceRangesOf,
} from "./core/service-types.js";
export { ENDPOINT_SLICE, MANAGED_BY_LABEL, SERVICE_LABEL } from "./discovery/endpoint-slice.js";
export { FLOW_SCHEMA } from "./flowcontrol/flow-schema.js";
export { PRIORITY_LEVEL_CONFIGURATION } from "./flowcontrol/priority-level-configuration.js";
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
} from "./kind-definition.js";
export {
  NODE_METRICS,
  type NodeMetrics,
  POD_METRICS,
  type PodMetrics,
  type ResourceUsage,
} from "./metrics/resource-metrics.js";
export { allowsExternalBackends } from "./networking/external-backends.js";
export { isCanary, pairCanary } from "./networking/canary-ingress.js";
export type { PasswordHashes } from "./networking/htpasswd.js";
export { type IngressPath, ingressPathsOf, isSamePath } from "./networking/ingress-paths.js";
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
} from "./networking/nginx-annotations.js";
export {
  EXPRESSION_LENGTH_MAX,
  loadPathExpressionCompiler,
  type PathExpression,
  type PathExpressionCompiler,
} from "./networking/path-expression.js";
export {
  EXPRESSION_SYNTAX,
  findForeignSettings,
  findProtectingAnnotation,
  type ForeignSettings,
} from "./networking/foreign-annotations.js";
export {
  CONTROLLER_NAME,
  DEFAULT_CLASS_ANNOTATION,
  defaultIngressClassOf,
  isOurIngress,
} from "./networking/ingress-class.js";
export { CLASS_ANNOTATION } from "./networking/ingress-rules.js";
export { NETWORK_POLICY } from "./networking/network-policy.js";
export {
  DEFAULT_SERVICE_CIDR,
  rangesOfServiceCidr,
  SERVICE_CIDR,
  SERVICE_CIDRS,
} from "./networking/service-cidr.js";
export { disruptionDeniedReason, withDisruptionAllowed } from "./policy/disruption-allowed.js";
export { POD_DISRUPTION_BUDGET } from "./policy/pod-disruption-budget.js";
export {
  type ExpectedKind,
  inspectObject,
  type ObjectSource,
  type DecodedObject,
  readObject,
  type ReadOptions,
} from "./read-object.js";
export { RESOURCE_CLAIM } from "./resource/resource-claim.js";
export { SYSTEM_PRIORITY_CLASSES } from "./scheduling/system-priorities.js";
export { defaultClassOf } from "./storage/storage-class.js";
export {
  type MigrationPhase,
  migrationPhase,
  STORAGE_VERSION_MIGRATIONS,
} from "./storagemigration/storage-version-migration.js";
export { storedTypeName } from "./stored-type.js";
export { clientOwnedStrategy, type WithSpecAndStatus } from "./strategies.js";
export { scaleSubresourceWithSelector, statusSubresource } from "./subresources.js";
export { partialMetadata, rowOf, tableOf, type TableOptions } from "./table.js";
export { validateCreate, validateStatus, validateUpdate } from "./validate-kind.js";
export { COLLECTION_VERBS } from "./verbs.js";

export { IGNORED_GATEWAY_RESOURCES } from "./support/field-support.js";
export { unappliedWarnings } from "./support/unapplied-warnings.js";
