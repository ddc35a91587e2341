/** The admission of a fork: the API server's default plug-ins, with the copied policies. */
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { RESOURCE_CLAIM_TEMPLATES, RESOURCE_CLAIMS, type Resource } from "@sagong/api";
import { loadDeviceSelectors } from "@sagong/api/cel";
import {
  MUTATING_ADMISSION_POLICY_BINDING,
  VALIDATING_ADMISSION_POLICY_BINDING,
} from "@sagong/api/kinds";
import {
  type AdmissionChain,
  createAdmission,
  loadMutatingPolicyCode,
  loadValidatingPolicyCode,
} from "@sagong/apiserver";
import { silentLogger } from "@sagong/base";
import type { MemoryCluster } from "./memory-cluster.ts";

/** Default plug-ins that never run in a fork, with the reasons. */
export const LEFT_OUT_PLUGINS: Readonly<Record<string, string>> = {
  MutatingAdmissionWebhook: "the real server calls them in a dry run",
  ValidatingAdmissionWebhook: "the real server calls them in a dry run",
};

/**
 * Refusals that a change of this kind may end. The server's dry run does not know that
 * change, so the copy decides.
 */
export const REFUSALS_BY_KIND: Readonly<Record<string, RegExp>> = {
  limitrange: /usage per (?:Container|Pod|PersistentVolumeClaim)|must specify/,
  namespace: /violates PodSecurity/,
  priorityclass: /no PriorityClass with name/,
  resourcequota: /(?:exceeded|failed) quota/,
  runtimeclass: /RuntimeClass .* not found/,
  serviceaccount: /serviceaccount .* not found/,
  validatingadmissionpolicy: /ValidatingAdmissionPolicy/,
  validatingadmissionpolicybinding: /ValidatingAdmissionPolicy/,
};

/** Plug-ins that refuse an object whose class is missing, keyed by the class resource. */
const PLUGINS_OF_CLASSES: Readonly<Record<string, string>> = {
  priorityclasses: "Priority",
  runtimeclasses: "RuntimeClass",
  storageclasses: "PersistentVolumeClaimResize",
};

/** Code that components import when they first meet an object of a resource. */
const LATE_CODE: readonly (readonly [Resource, () => Promise<unknown>])[] = [
  [VALIDATING_ADMISSION_POLICY_BINDING, loadValidatingPolicyCode],
  [MUTATING_ADMISSION_POLICY_BINDING, loadMutatingPolicyCode],
  [RESOURCE_CLAIMS, loadDeviceSelectors],
  [RESOURCE_CLAIM_TEMPLATES, loadDeviceSelectors],
];

export function createCopyAdmission(unseen: readonly string[], isForeign = false): AdmissionChain {
  const disabled = [
    ...Object.keys(LEFT_OUT_PLUGINS),
    ...(isForeign ? ["StartOrder"] : []),
    ...unseen.flatMap((resource) => PLUGINS_OF_CLASSES[resource] ?? []),
  ];
  return createAdmission({ disabled, addOns: API_SERVER_ADD_ONS }, { logger: silentLogger });
}

/** Imports the code for CEL expressions if it is needed. Virtual time would not wait for the disk. */
export async function loadExpressionCode({ client, registry }: MemoryCluster): Promise<void> {
  for (const [resource, load] of LATE_CODE) {
    if (!registry.catalogue.find(resource)) continue;
    if ((await client.list(resource, { limit: 1 })).items.length > 0) await load();
  }
}
