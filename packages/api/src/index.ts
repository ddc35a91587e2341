/** The Kubernetes API for programs: its types, its errors, and helpers for tools. */
export {
  ApiError,
  ifFound,
  isApiError,
  isCertificateRevoked,
  qualifiedResource,
  type StatusReason,
} from "./api-status.js";
export {
  apiVersionOf,
  type KubeObject,
  keyOf,
  keyText,
  type ObjectKey,
  type ObjectList,
  type Resource,
  type WatchEvent,
} from "./resource.js";
export {
  CONFIG_MAPS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  ENDPOINT_SLICES,
  ENDPOINTS,
  EVENTS,
  HORIZONTAL_POD_AUTOSCALERS,
  JOBS,
  LEASES,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUMES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  REPLICA_SETS,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
} from "./resources.js";
// Object types, generated from the schema
export type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from "./gen/apps-v1.js";
export type { HorizontalPodAutoscaler } from "./gen/autoscaling-v2.js";
export type { CronJob, Job } from "./gen/batch-v1.js";
export type { Lease } from "./gen/coordination-v1.js";
export type {
  Affinity,
  ConfigMap,
  Container,
  ContainerState,
  ContainerStateTerminated,
  ContainerStatus,
  Endpoints,
  EnvVar,
  Event,
  Namespace,
  Node,
  NodeSelectorRequirement,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodSpec,
  PodTemplateSpec,
  Probe,
  Secret,
  Service,
  ServiceAccount,
  Toleration,
  TopologySpreadConstraint,
  Volume,
} from "./gen/core-v1.js";
export type { Ingress } from "./gen/networking-v1.js";
export type { PodDisruptionBudget } from "./gen/policy-v1.js";
export type { EndpointSlice } from "./gen/discovery-v1.js";
export type { LabelSelector, ObjectMeta, OwnerReference, Status } from "./gen/meta-v1.js";
// Helpers that must behave like the server
export { compareIntegers, type Integer, parseInteger } from "./codec/integer.js";
export { readJson, writeJson } from "./codec/json.js";
export { REVISION_ANNOTATION, revisionOf } from "./meta/deployment-revision.js";
export { nodeOfVolume } from "./types/volume-binding.js";
export { type FieldFacts, Schema, type TypeRef } from "./schema/schema.js";
export { equalTrees, isTree, type Tree } from "./patch/json-tree.js";
export { fieldChangeText } from "./patch/field-change-text.js";
export {
  type FileUpdate,
  UPDATED_FILES,
  updatedFilesText,
  UPDATES_MAX,
} from "./types/updated-files.js";
export { evaluatePath, renderTemplate, valueText } from "./json-path/eval-json-path.js";
export {
  type JsonPath,
  parseJsonPath,
  parseRelaxedPath,
  type TemplateNode,
} from "./json-path/parse-json-path.js";
export { strategicMergePatch } from "./patch/strategic-merge-patch.js";
export { mergePatch, mergePatchBetween } from "./patch/merge-patch.js";
export { milliOf, parseQuantity, unitsOf } from "./meta/quantity.js";
export { preferredVersions } from "./meta/version-order.js";
export { ageOf, humanDuration } from "./printing/duration.js";
export { matchesLabels, selectorText } from "./selectors/label-selector.js";
export { HIDDEN, hideChangedValues, hideSecretValues, isSecret } from "./hide-secret-values.js";
