/** The kinds that every server serves, in the order of discovery. */
import { MUTATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/mutating-admission-policy-binding.ts";
import { MUTATING_ADMISSION_POLICY } from "./admissionregistration/mutating-admission-policy.ts";
import { VALIDATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/validating-admission-policy-binding.ts";
import { VALIDATING_ADMISSION_POLICY } from "./admissionregistration/validating-admission-policy.ts";
import {
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "./admissionregistration/webhook-configurations.ts";
import { API_SERVICE } from "./apiregistration/api-service.ts";
import { CUSTOM_RESOURCE_DEFINITION } from "./apiextensions/custom-resource-definition.ts";
import { CONTROLLER_REVISION } from "./apps/controller-revision.ts";
import { DAEMON_SET } from "./apps/daemon-set.ts";
import { DEPLOYMENT } from "./apps/deployment.ts";
import { REPLICA_SET } from "./apps/replica-set.ts";
import { STATEFUL_SET } from "./apps/stateful-set.ts";
import { SELF_SUBJECT_REVIEW } from "./authentication/self-subject-review.ts";
import { TOKEN_REVIEW } from "./authentication/token-review.ts";
import {
  LOCAL_SUBJECT_ACCESS_REVIEW,
  SUBJECT_ACCESS_REVIEW,
} from "./authorization/subject-access-reviews.ts";
import {
  SELF_SUBJECT_ACCESS_REVIEW,
  SELF_SUBJECT_RULES_REVIEW,
} from "./authorization/self-subject-reviews.ts";
import { CERTIFICATE_SIGNING_REQUEST } from "./certificates/certificate-signing-request.ts";
import { CLUSTER_TRUST_BUNDLE } from "./certificates/cluster-trust-bundle.ts";
import { POD_CERTIFICATE_REQUEST } from "./certificates/pod-certificate-request.ts";
import {
  HORIZONTAL_POD_AUTOSCALER,
  HORIZONTAL_POD_AUTOSCALER_V1,
} from "./autoscaling/horizontal-pod-autoscaler.ts";
import { CRON_JOB } from "./batch/cron-job.ts";
import { JOB } from "./batch/job.ts";
import { LEASE } from "./coordination/lease.ts";
import { BINDING_OF_POD } from "./core/binding.ts";
import { COMPONENT_STATUS } from "./core/component-status.ts";
import { CONFIG_MAP } from "./core/config-map.ts";
import { ENDPOINTS } from "./core/endpoints.ts";
import { EVENT } from "./core/event.ts";
import { LIMIT_RANGE } from "./core/limit-range.ts";
import { NAMESPACE } from "./core/namespace.ts";
import { NODE } from "./core/node.ts";
import { PERSISTENT_VOLUME } from "./core/persistent-volume.ts";
import { PERSISTENT_VOLUME_CLAIM } from "./core/persistent-volume-claim.ts";
import { POD_TEMPLATE } from "./core/pod-template.ts";
import { POD } from "./core/pod.ts";
import { REPLICATION_CONTROLLER } from "./core/replication-controller.ts";
import { RESOURCE_QUOTA } from "./core/resource-quota.ts";
import { SECRET } from "./core/secret.ts";
import { SERVICE } from "./core/service.ts";
import { SERVICE_ACCOUNT } from "./core/service-account.ts";
import { ENDPOINT_SLICE } from "./discovery/endpoint-slice.ts";
import { EVENT_OF_EVENTS } from "./events/event.ts";
import { GATEWAY_CLASS } from "./gateway/gateway-class.ts";
import { GATEWAY } from "./gateway/gateway.ts";
import { HTTP_ROUTE } from "./gateway/http-route.ts";
import { REFERENCE_GRANT } from "./gateway/reference-grant.ts";
import { RUNTIME_CLASS } from "./node/runtime-class.ts";
import { POD_DISRUPTION_BUDGET } from "./policy/pod-disruption-budget.ts";
import { PRIORITY_CLASS } from "./scheduling/priority-class.ts";
import type { KindDefinition, UnstoredDefinition } from "./kind-definition.ts";
import { additionalVersionOf } from "./additional-version.ts";
import { FLOW_SCHEMA } from "./flowcontrol/flow-schema.ts";
import { PRIORITY_LEVEL_CONFIGURATION } from "./flowcontrol/priority-level-configuration.ts";
import { INGRESS } from "./networking/ingress.ts";
import { INGRESS_CLASS } from "./networking/ingress-class.ts";
import { IP_ADDRESS } from "./networking/ip-address.ts";
import { NETWORK_POLICY } from "./networking/network-policy.ts";
import { SERVICE_CIDR } from "./networking/service-cidr.ts";
import { CLUSTER_ROLE_BINDING, ROLE_BINDING } from "./rbac/role-bindings.ts";
import { CLUSTER_ROLE, ROLE } from "./rbac/roles.ts";
import { DEVICE_CLASS } from "./resource/device-class.ts";
import { DEVICE_TAINT_RULE } from "./resource/device-taint-rule.ts";
import { RESOURCE_CLAIM } from "./resource/resource-claim.ts";
import { RESOURCE_CLAIM_TEMPLATE } from "./resource/resource-claim-template.ts";
import { RESOURCE_SLICE } from "./resource/resource-slice.ts";
import { VOLUME_SNAPSHOT_CLASS } from "./snapshot/volume-snapshot-class.ts";
import { VOLUME_SNAPSHOT_CONTENT } from "./snapshot/volume-snapshot-content.ts";
import { VOLUME_SNAPSHOT } from "./snapshot/volume-snapshot.ts";
import { CSI_DRIVER } from "./storage/csi-driver.ts";
import { CSI_NODE } from "./storage/csi-node.ts";
import { CSI_STORAGE_CAPACITY } from "./storage/csi-storage-capacity.ts";
import { STORAGE_CLASS } from "./storage/storage-class.ts";
import { VOLUME_ATTACHMENT } from "./storage/volume-attachment.ts";
import { VOLUME_ATTRIBUTES_CLASS } from "./storage/volume-attributes-class.ts";
import { STORAGE_VERSION_MIGRATION } from "./storagemigration/storage-version-migration.ts";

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
