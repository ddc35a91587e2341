/**
 * Kubernetes' admission plug-ins in running order (pkg/kubeapiserver/options/plugins.go), and
 * those of add-ons.
 */
import type { Logger } from "@sagong/base";
import type { WebhookClient } from "../webhook/webhook-client.ts";
import type { ApiServerAddOns } from "./add-ons.ts";
import type { AdmissionPlugin } from "./admission.ts";
import { ALWAYS_DENY } from "./always-deny.ts";
import { ALWAYS_PULL_IMAGES } from "./always-pull-images.ts";
import { LIMIT_POD_HARD_ANTI_AFFINITY_TOPOLOGY } from "./limit-pod-hard-anti-affinity-topology.ts";
import {
  CERTIFICATE_APPROVAL,
  CERTIFICATE_SIGNING,
  CLUSTER_TRUST_BUNDLE_ATTEST,
} from "./certificate-signers.ts";
import { CERTIFICATE_SUBJECT_RESTRICTION } from "./certificate-subject-restriction.ts";
import { PERSISTENT_VOLUME_CLAIM_RESIZE } from "./persistent-volume-claim-resize.ts";
import { DEFAULT_INGRESS_CLASS } from "./default-ingress-class.ts";
import { DEFAULT_STORAGE_CLASS } from "./default-storage-class.ts";
import { DEFAULT_TOLERATION_SECONDS } from "./default-toleration-seconds.ts";
import { eventRateLimit } from "./event-rate-limit.ts";
import { EXTENDED_RESOURCE_TOLERATION } from "./extended-resource-toleration.ts";
import { DENY_SERVICE_EXTERNAL_IPS } from "./deny-service-external-ips.ts";
import { LIMIT_RANGER } from "./limit-ranger.ts";
import { NAMESPACE_AUTO_PROVISION, NAMESPACE_EXISTS } from "./namespace-existence.ts";
import { NAMESPACE_LIFECYCLE } from "./namespace-lifecycle.ts";
import { NODE_RESTRICTION } from "./node-restriction.ts";
import { TAINT_NODES_BY_CONDITION } from "./taint-nodes-by-condition.ts";
import { OWNER_REFERENCES } from "./owner-references.ts";
import { podNodeSelector } from "./pod-node-selector.ts";
import { POD_SECURITY, podSecurity } from "./pod-security/pod-security.ts";
import { podSecuritySettings } from "./pod-security/pod-security-settings.ts";
import { podTolerationRestriction } from "./pod-toleration-restriction.ts";
import { NODE_DECLARED_FEATURE_VALIDATOR, POD_RESIZE_VALIDATOR } from "./pod-resize.ts";
import { POD_TOPOLOGY_LABELS } from "./pod-topology-labels.ts";
import { PRIORITY } from "./priority.ts";
import type { StaticManifests } from "./read-static-manifests.ts";
import { RUNTIME_CLASS } from "./runtime-class.ts";
import { SERVICE_ACCOUNT } from "./service-account.ts";
import { STORAGE_OBJECT_IN_USE_PROTECTION } from "./storage-object-in-use-protection.ts";
import { mutatingPolicies } from "./policies/mutating-policies.ts";
import { validatingPolicies } from "./policies/validating-policies.ts";
import { mutatingWebhooks, validatingWebhooks } from "./webhooks/call-webhooks.ts";

export interface PluginDependencies {
  readonly logger: Logger;
  /** Undefined in simulations, which must not call external servers. */
  readonly webhooks?: WebhookClient;
  readonly manifests?: StaticManifests;
}

export interface PluginEntry {
  readonly name: string;
  /** Whether the plug-in is enabled by default. */
  readonly isDefault: boolean;
  /**
   * Creates the plug-in, or returns undefined if the plug-in cannot work in this environment.
   * `configuration` is the plug-in's part of the configuration file. Throws
   * `AdmissionSettingsError` if the configuration is invalid. This function is missing if Sagong
   * does not implement the plug-in.
   */
  readonly make?: (
    dependencies: PluginDependencies,
    configuration: unknown,
  ) => AdmissionPlugin | undefined;
}

const always = (plugin: AdmissionPlugin): PluginEntry => ({
  name: plugin.name,
  isDefault: true,
  make: () => plugin,
});

const onDemand = (plugin: AdmissionPlugin): PluginEntry => ({
  ...always(plugin),
  isDefault: false,
});

/** The registry itself charges writes to quotas, in the same transaction (`registry/quota-charges.ts`). */
export const RESOURCE_QUOTA = "ResourceQuota";

export const pluginTable = (addOns: ApiServerAddOns = {}): readonly PluginEntry[] => [
  onDemand({ name: "AlwaysAdmit", operations: [] }),
  onDemand(NAMESPACE_AUTO_PROVISION),
  always(NAMESPACE_LIFECYCLE),
  onDemand(NAMESPACE_EXISTS),
  onDemand(LIMIT_POD_HARD_ANTI_AFFINITY_TOPOLOGY),
  always(LIMIT_RANGER),
  always(SERVICE_ACCOUNT),
  // Kubernetes disables this plug-in by default. Sagong needs it, because any machine with a token
  // may join.
  always(NODE_RESTRICTION),
  always(TAINT_NODES_BY_CONDITION),
  onDemand(ALWAYS_PULL_IMAGES),
  { name: "ImagePolicyWebhook", isDefault: false },
  {
    name: POD_SECURITY,
    isDefault: true,
    make: (_, configuration) =>
      podSecurity({ ...podSecuritySettings(configuration), privileges: addOns.privileges }),
  },
  {
    name: "PodNodeSelector",
    isDefault: false,
    make: (_, configuration) => podNodeSelector(configuration),
  },
  always(PRIORITY),
  always(DEFAULT_TOLERATION_SECONDS),
  {
    name: "PodTolerationRestriction",
    isDefault: false,
    make: (_, configuration) => podTolerationRestriction(configuration),
  },
  {
    name: "EventRateLimit",
    isDefault: false,
    make: (_, configuration) => eventRateLimit(configuration),
  },
  onDemand(EXTENDED_RESOURCE_TOLERATION),
  always(DEFAULT_STORAGE_CLASS),
  always(STORAGE_OBJECT_IN_USE_PROTECTION),
  onDemand(OWNER_REFERENCES),
  always(PERSISTENT_VOLUME_CLAIM_RESIZE),
  always(RUNTIME_CLASS),
  always(CERTIFICATE_APPROVAL),
  always(CERTIFICATE_SIGNING),
  always(CLUSTER_TRUST_BUNDLE_ATTEST),
  always(CERTIFICATE_SUBJECT_RESTRICTION),
  always(DEFAULT_INGRESS_CLASS),
  onDemand(DENY_SERVICE_EXTERNAL_IPS),
  always(POD_TOPOLOGY_LABELS),
  always(NODE_DECLARED_FEATURE_VALIDATOR),
  always(POD_RESIZE_VALIDATOR),
  ...(addOns.plugins ?? []).map(always),
  {
    name: "MutatingAdmissionPolicy",
    isDefault: true,
    make: ({ manifests }) => mutatingPolicies(manifests),
  },
  {
    name: "MutatingAdmissionWebhook",
    isDefault: true,
    make: ({ webhooks, ...rest }) => webhooks && mutatingWebhooks({ webhooks, ...rest }),
  },
  {
    name: "ValidatingAdmissionPolicy",
    isDefault: true,
    make: ({ manifests }) => validatingPolicies(manifests),
  },
  {
    name: "ValidatingAdmissionWebhook",
    isDefault: true,
    make: ({ webhooks, ...rest }) => webhooks && validatingWebhooks({ webhooks, ...rest }),
  },
  { name: RESOURCE_QUOTA, isDefault: true, make: () => undefined },
  onDemand(ALWAYS_DENY),
];
