/**
 * Alpha and beta kinds, which are served only if `--runtime-config` enables them. A kind that also
 * has a stable version reuses the stable definition. Most other kinds are stored as sent, after a
 * schema check only.
 */
import type { KubeObject, Resource } from "../resource.ts";
import { MUTATING_ADMISSION_POLICY_BINDING } from "./admissionregistration/mutating-admission-policy-binding.ts";
import { MUTATING_ADMISSION_POLICY } from "./admissionregistration/mutating-admission-policy.ts";
import { CLUSTER_TRUST_BUNDLE } from "./certificates/cluster-trust-bundle.ts";
import { POD_CERTIFICATE_REQUEST } from "./certificates/pod-certificate-request.ts";
import { AGE, NAME } from "./columns.ts";
import type { KindDefinition } from "./kind-definition.ts";
import { IP_ADDRESS } from "./networking/ip-address.ts";
import { SERVICE_CIDR } from "./networking/service-cidr.ts";
import { additionalVersionOf } from "./additional-version.ts";
import { DEVICE_CLASS } from "./resource/device-class.ts";
import { DEVICE_TAINT_RULE } from "./resource/device-taint-rule.ts";
import {
  FIRST_BETA_CLAIM,
  FIRST_BETA_SLICE,
  FIRST_BETA_TEMPLATE,
} from "./resource/convert-v1beta1.ts";
import { RESOURCE_CLAIM } from "./resource/resource-claim.ts";
import { RESOURCE_CLAIM_TEMPLATE } from "./resource/resource-claim-template.ts";
import { RESOURCE_SLICE } from "./resource/resource-slice.ts";
import { VOLUME_ATTRIBUTES_CLASS } from "./storage/volume-attributes-class.ts";
import { STORAGE_VERSION_MIGRATION } from "./storagemigration/storage-version-migration.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy, workloadStrategy } from "./strategies.ts";
import { statusSubresource } from "./subresources.ts";
import { COLLECTION_VERBS } from "./verbs.ts";

/** A kind without a stable version. */
interface StoredKind {
  readonly group: string;
  readonly resource: string;
  readonly kind: string;
  readonly namespaced?: true;
  readonly hasStatus?: true;
  /** Key prefix in the store. Default: the resource. */
  readonly folder?: string;
  /** All versions. Objects are stored in the first one. */
  readonly versions: readonly [string, ...string[]];
}

const STORED: readonly StoredKind[] = [
  {
    group: "coordination.k8s.io",
    resource: "leasecandidates",
    kind: "LeaseCandidate",
    namespaced: true,
    versions: ["v1beta1", "v1alpha2"],
  },
  {
    group: "internal.apiserver.k8s.io",
    resource: "storageversions",
    kind: "StorageVersion",
    hasStatus: true,
    versions: ["v1alpha1"],
  },
  {
    group: "lifecycle.k8s.io",
    resource: "evictions",
    kind: "Eviction",
    namespaced: true,
    hasStatus: true,
    versions: ["v1alpha1"],
  },
  {
    group: "lifecycle.k8s.io",
    resource: "evictionrequests",
    kind: "EvictionRequest",
    namespaced: true,
    hasStatus: true,
    versions: ["v1alpha1"],
  },
  {
    group: "resource.k8s.io",
    resource: "resourcepoolstatusrequests",
    kind: "ResourcePoolStatusRequest",
    hasStatus: true,
    versions: ["v1alpha3"],
  },
  {
    group: "scheduling.k8s.io",
    resource: "compositepodgroups",
    kind: "CompositePodGroup",
    namespaced: true,
    hasStatus: true,
    versions: ["v1alpha3"],
  },
  {
    group: "scheduling.k8s.io",
    resource: "podgroups",
    kind: "PodGroup",
    namespaced: true,
    hasStatus: true,
    versions: ["v1beta1", "v1alpha3"],
  },
  {
    group: "scheduling.k8s.io",
    resource: "workloads",
    kind: "Workload",
    namespaced: true,
    versions: ["v1beta1", "v1alpha3"],
    // The version v1alpha1 has other fields, and Kubernetes has no conversion for it.
    folder: "scheduling.k8s.io/workloads",
  },
  {
    group: "scheduling.k8s.io",
    resource: "workloads",
    kind: "Workload",
    namespaced: true,
    versions: ["v1alpha1"],
  },
];

/** A deprecated beta version is still served for this many minor releases of Kubernetes. */
const MINORS_LEFT = 3;

export const ALPHA_AND_BETA_KINDS: readonly KindDefinition[] = [
  additionalVersionOf(MUTATING_ADMISSION_POLICY, "v1beta1"),
  additionalVersionOf(MUTATING_ADMISSION_POLICY_BINDING, "v1beta1"),
  additionalVersionOf(MUTATING_ADMISSION_POLICY, "v1alpha1", {
    deprecation: deprecationWarning(MUTATING_ADMISSION_POLICY, "v1alpha1", 35),
  }),
  additionalVersionOf(MUTATING_ADMISSION_POLICY_BINDING, "v1alpha1", {
    deprecation: deprecationWarning(MUTATING_ADMISSION_POLICY_BINDING, "v1alpha1", 35),
  }),
  additionalVersionOf(STORAGE_VERSION_MIGRATION, "v1beta1"),
  additionalVersionOf(CLUSTER_TRUST_BUNDLE, "v1beta1", {
    deprecation: replacementWarning(CLUSTER_TRUST_BUNDLE, "v1beta1", 37),
  }),
  additionalVersionOf(CLUSTER_TRUST_BUNDLE, "v1alpha1"),
  additionalVersionOf(POD_CERTIFICATE_REQUEST, "v1beta1", {
    deprecation: replacementWarning(POD_CERTIFICATE_REQUEST, "v1beta1", 37),
  }),
  additionalVersionOf(IP_ADDRESS, "v1beta1", {
    deprecation: replacementWarning(IP_ADDRESS, "v1beta1", 34),
  }),
  additionalVersionOf(SERVICE_CIDR, "v1beta1", {
    deprecation: replacementWarning(SERVICE_CIDR, "v1beta1", 34),
  }),
  additionalVersionOf(VOLUME_ATTRIBUTES_CLASS, "v1beta1", {
    deprecation: replacementWarning(VOLUME_ATTRIBUTES_CLASS, "v1beta1", 34),
  }),
  additionalVersionOf(DEVICE_TAINT_RULE, "v1beta2"),
  additionalVersionOf(DEVICE_TAINT_RULE, "v1alpha3", {
    deprecation: deprecationWarning(DEVICE_TAINT_RULE, "v1alpha3", 36),
  }),
  additionalVersionOf(DEVICE_CLASS, "v1beta2", {
    deprecation: replacementWarning(DEVICE_CLASS, "v1beta2", 36),
  }),
  additionalVersionOf(RESOURCE_CLAIM, "v1beta2", {
    deprecation: replacementWarning(RESOURCE_CLAIM, "v1beta2", 36),
  }),
  additionalVersionOf(RESOURCE_CLAIM_TEMPLATE, "v1beta2", {
    deprecation: replacementWarning(RESOURCE_CLAIM_TEMPLATE, "v1beta2", 36),
  }),
  additionalVersionOf(RESOURCE_SLICE, "v1beta2", {
    deprecation: replacementWarning(RESOURCE_SLICE, "v1beta2", 36),
  }),
  additionalVersionOf(DEVICE_CLASS, "v1beta1", {
    deprecation: replacementWarning(DEVICE_CLASS, "v1beta1", 35),
  }),
  additionalVersionOf(RESOURCE_CLAIM, "v1beta1", {
    deprecation: replacementWarning(RESOURCE_CLAIM, "v1beta1", 35),
    form: FIRST_BETA_CLAIM,
  }),
  additionalVersionOf(RESOURCE_CLAIM_TEMPLATE, "v1beta1", {
    deprecation: replacementWarning(RESOURCE_CLAIM_TEMPLATE, "v1beta1", 35),
    form: FIRST_BETA_TEMPLATE,
  }),
  additionalVersionOf(RESOURCE_SLICE, "v1beta1", {
    deprecation: replacementWarning(RESOURCE_SLICE, "v1beta1", 35),
    form: FIRST_BETA_SLICE,
  }),
  ...STORED.flatMap(storedKinds),
];

function replacementWarning(resource: Resource, beta: string, minor: number): string {
  const { group, version, kind } = resource;
  return `${deprecationWarning(resource, beta, minor)}; use ${group}/${version} ${kind}`;
}

function deprecationWarning({ group, kind }: Resource, version: string, minor: number): string {
  return `${group}/${version} ${kind} is deprecated in v1.${minor}+, unavailable in v1.${minor + MINORS_LEFT}+`;
}

function storedKinds({
  versions,
  hasStatus,
  folder,
  ...names
}: StoredKind): readonly KindDefinition[] {
  const [version, ...others] = versions;
  const identity = { namespaced: false, ...names, version };
  const first: KindDefinition = {
    ...identity,
    singular: names.kind.toLowerCase(),
    shortNames: [],
    categories: [],
    verbs: COLLECTION_VERBS,
    subresources: hasStatus ? [statusSubresource(identity)] : [],
    unattended: true,
    storage: { folder: folder ?? names.resource },
    defaults: (object) => object,
    strategy: hasStatus ? workloadStrategy<KubeObject>() : clientOwnedStrategy<KubeObject>(),
    rules: METADATA_ONLY,
    warnings: NO_WARNINGS,
    columns: [NAME, AGE],
    selectableFields: [],
  };
  return [first, ...others.map((other) => additionalVersionOf(first, other))];
}
