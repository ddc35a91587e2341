/** The kinds that every server serves, in the order of discovery. */
import { MUTATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/mutating-admission-policy-binding.js";
import { MUTATING_ADMISSION_POLICY } from "./admissionregistration/mutating-admission-policy.js";
import { VALIDATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/validating-admission-policy-binding.js";
import { VALIDATING_ADMISSION_POLICY } from "./admissionregistration/validating-admission-policy.js";
import {
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "./admissionregistration/webhook-configurations.js";
import { API_SERVICE } from "./apiregistration/api-service.js";
import { CUSTOM_RESOURCE_DEFINITION } from "./apiextensions/custom-resource-definition.js";
import { CONTROLLER_REVISION } from "./apps/controller-revision.js";
import { DAEMON_SET } from "./apps/daemon-set.js";
import { DEPLOYMENT } from "./apps/deployment.js";
import { REPLICA_SET } from "./apps/replica-set.js";
import { STATEFUL_SET } from "./apps/stateful-set.js";
import { SELF_SUBJECT_REVIEW } from "./authentication/self-subject-review.js";
import { TOKEN_REVIEW } from "./authentication/token-review.js";
import {
  LOCAL_SUBJECT_ACCESS_REVIEW,
  SUBJECT_ACCESS_REVIEW,
} from "./authorization/subject-access-reviews.js";
import {
  SELF_SUBJECT_ACCESS_REVIEW,
  SELF_SUBJECT_RULES_REVIEW,
} from "./authorization/self-subject-reviews.js";
import { CERTIFICATE_SIGNING_REQUEST } from "./certificates/certificate-signing-request.js";
import { CLUSTER_TRUST_BUNDLE } from "./certificates/cluster-trust-bundle.js";
import { POD_CERTIFICATE_REQUEST } from "./certificates/pod-certificate-request.js";
import {
  HORIZONTAL_POD_AUTOSCALER,
  HORIZONTAL_POD_AUTOSCALER_V1,
} from "./autoscaling/horizontal-pod-autoscaler.js";
import { CRON_JOB } from "./batch/cron-job.js";
import { JOB } from "./batch/job.js";
import { LEASE } from "./coordination/lease.js";
import { BINDING_OF_POD } from "./core/binding.js";
import { COMPONENT_STATUS } from "./core/component-status.js";
import { CONFIG_MAP } from "./core/config-map.js";
import { ENDPOINTS } from "./core/endpoints.js";
import { EVENT } from "./core/event.js";
import { LIMIT_RANGE } from "./core/limit-range.js";
import { NAMESPACE } from "./core/namespace.js";
import { NODE } from "./core/node.js";
import { PERSISTENT_VOLUME } from "./core/persistent-volume.js";
import { PERSISTENT_VOLUME_CLAIM } from "./core/persistent-volume-claim.js";
import { POD_TEMPLATE } from "./core/pod-template.js";
import { POD } from "./core/pod.js";
import { REPLICATION_CONTROLLER } from "./core/replication-controller.js";
import { RESOURCE_QUOTA } from "./core/resource-quota.js";
import { SECRET } from "./core/secret.js";
import { SERVICE } from "./core/service.js";
import { SERVICE_ACCOUNT } from "./core/service-account.js";
import { ENDPOINT_SLICE } from "./discovery/endpoint-slice.js";
import { EVENT_OF_EVENTS } from "./events/event.js";
import { GATEWAY_CLASS } from "./gateway/gateway-class.js";
import { GATEWAY } from "./gateway/gateway.js";
import { HTTP_ROUTE } from "./gateway/http-route.js";
import { REFERENCE_GRANT } from "./gateway/reference-grant.js";
import { RUNTIME_CLASS } from "./node/runtime-class.js";
import { POD_DISRUPTION_BUDGET } from "./policy/pod-disruption-budget.js";
import { PRIORITY_CLASS } from "./scheduling/priority-class.js";
import type { KindDefinition, UnstoredDefinition } from "./kind-definition.js";
import { additionalVersionOf } from "./additional-version.js";
import { FLOW_SCHEMA } from "./flowcontrol/flow-schema.js";
import { PRIORITY_LEVEL_CONFIGURATION } from "./flowcontrol/priority-level-configuration.js";
import { INGRESS } from "./networking/ingress.js";
import { INGRESS_CLASS } from "./networking/ingress-class.js";
import { IP_ADDRESS } from "./networking/ip-address.js";
import { NETWORK_POLICY } from "./networking/network-policy.js";
import { SERVICE_CIDR } from "./networking/service-cidr.js";
import { CLUSTER_ROLE_BINDING, ROLE_BINDING } from "./rbac/role-bindings.js";
import { CLUSTER_ROLE, ROLE } from "./rbac/roles.js";
import { DEVICE_CLASS } from "./resource/device-class.js";
import { DEVICE_TAINT_RULE } from "./resource/device-taint-rule.js";
import { RESOURCE_CLAIM } from "./resource/resource-claim.js";
import { RESOURCE_CLAIM_TEMPLATE } from "./resource/resource-claim-template.js";
import { RESOURCE_SLICE } from "./resource/resource-slice.js";
import { VOLUME_SNAPSHOT_CLASS } from "./snapshot/volume-snapshot-class.js";
import { VOLUME_SNAPSHOT_CONTENT } from "./snapshot/volume-snapshot-content.js";
import { VOLUME_SNAPSHOT } from "./snapshot/volume-snapshot.js";
import { CSI_DRIVER } from "./storage/csi-driver.js";
import { CSI_NODE } from "./storage/csi-node.js";
import { CSI_STORAGE_CAPACITY } from "./storage/csi-storage-capacity.js";
import { STORAGE_CLASS } from "./storage/storage-class.js";
import { VOLUME_ATTACHMENT } from "./storage/volume-attachment.js";
import { VOLUME_ATTRIBUTES_CLASS } from "./storage/volume-attributes-class.js";
import { STORAGE_VERSION_MIGRATION } from "./storagemigration/storage-version-migration.js";

export const BUILT_IN_KINDS: readonly (KindDefinition | UnstoredDefinition)[] = [
  BINDING_OF_POD,
  COMPONENT_STATUS,
  CONFIG_MAP,
  ENDPOINTS,
  EVENT,
  LIMIT_RANGE,
  NAMESPACE,
  NODE,
  PERSISTENT_VOLUME_CLAIM,
  PERSISTENT_VOLUME,
  POD,
  POD_TEMPLATE,
  REPLICATION_CONTROLLER,
  RESOURCE_QUOTA,
  SECRET,
  SERVICE_ACCOUNT,
  SERVICE,
  CUSTOM_RESOURCE_DEFINITION,
  CONTROLLER_REVISION,
  DAEMON_SET,
  DEPLOYMENT,
  REPLICA_SET,
  STATEFUL_SET,
  SELF_SUBJECT_REVIEW,
  TOKEN_REVIEW,
  LOCAL_SUBJECT_ACCESS_REVIEW,
  SUBJECT_ACCESS_REVIEW,
  SELF_SUBJECT_ACCESS_REVIEW,
  SELF_SUBJECT_RULES_REVIEW,
  HORIZONTAL_POD_AUTOSCALER,
  HORIZONTAL_POD_AUTOSCALER_V1,
  CRON_JOB,
  JOB,
  LEASE,
  ENDPOINT_SLICE,
  EVENT_OF_EVENTS,
  INGRESS_CLASS,
  INGRESS,
  IP_ADDRESS,
  NETWORK_POLICY,
  SERVICE_CIDR,
  CSI_DRIVER,
  CSI_NODE,
  CSI_STORAGE_CAPACITY,
  STORAGE_CLASS,
  VOLUME_ATTACHMENT,
  VOLUME_ATTRIBUTES_CLASS,
  CLUSTER_ROLE_BINDING,
  CLUSTER_ROLE,
  ROLE_BINDING,
  ROLE,
  MUTATING_ADMISSION_POLICY,
  MUTATING_ADMISSION_POLICY_BINDING,
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_ADMISSION_POLICY,
  VALIDATING_ADMISSION_POLICY_BINDING,
  VALIDATING_WEBHOOK_CONFIGURATION,
  CERTIFICATE_SIGNING_REQUEST,
  CLUSTER_TRUST_BUNDLE,
  POD_CERTIFICATE_REQUEST,
  FLOW_SCHEMA,
  PRIORITY_LEVEL_CONFIGURATION,
  RUNTIME_CLASS,
  POD_DISRUPTION_BUDGET,
  PRIORITY_CLASS,
  API_SERVICE,
  DEVICE_CLASS,
  DEVICE_TAINT_RULE,
  RESOURCE_CLAIM,
  RESOURCE_CLAIM_TEMPLATE,
  RESOURCE_SLICE,
  STORAGE_VERSION_MIGRATION,
  VOLUME_SNAPSHOT_CLASS,
  VOLUME_SNAPSHOT_CONTENT,
  VOLUME_SNAPSHOT,
  ...[GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT].flatMap((kind) => [
    kind as KindDefinition, // The list mixes four types.
    additionalVersionOf(kind as KindDefinition, "v1beta1"),
  ]),
];
