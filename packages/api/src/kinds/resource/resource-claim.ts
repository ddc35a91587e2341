/** Resource claims: the devices that a pod needs, the allocated devices, and the pods that use them. */
import { loadDeviceSelectors } from "../../cel/load-device-selectors.ts";
import { equalTrees } from "../../codec/json-tree.ts";
import type { ResourceClaim } from "../../gen/resource-v1.ts";
import type { Resource } from "../../resource.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import {
  METADATA_ONLY,
  NO_WARNINGS,
  specAndStatusStrategy,
  withMetadataOf,
} from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateClaimStatus } from "./claim-status-rules.ts";
import { applyClaimSpecDefaults, validateClaimSpec } from "./device-request-rules.ts";

const CLAIMS: Resource<ResourceClaim> = {
  group: "resource.k8s.io",
  version: "v1",
  resource: "resourceclaims",
  kind: "ResourceClaim",
  namespaced: true,
};

export const RESOURCE_CLAIM: KindDefinition<ResourceClaim> = {
  ...CLAIMS,
  singular: "resourceclaim",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(CLAIMS)],
  storage: { folder: "resourceclaims" },
  defaults: (claim) => ({ ...claim, spec: applyClaimSpecDefaults(claim.spec ?? {}) }),
  strategy: { ...specAndStatusStrategy<ResourceClaim>(), prepareStatus: withMetadataOf },
  rules: {
    ...METADATA_ONLY,
    load: loadDeviceSelectors,
    create: ({ spec }, errors) => validateClaimSpec(spec, "spec", errors),
    update: ({ spec }, before, errors) => {
      if (!equalTrees(spec, before.spec)) errors.invalid("spec", spec, "field is immutable");
    },
    status: validateClaimStatus,
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("State", stateText), AGE],
  selectableFields: [],
};

function stateText({ metadata, status: { allocation, reservedFor = [] } = {} }: ResourceClaim) {
  const isDeleted = metadata.deletionTimestamp !== undefined;
  const states = [
    ...(isDeleted ? ["deleted"] : []),
    ...(allocation ? ["allocated"] : isDeleted ? [] : ["pending"]),
    ...(allocation && reservedFor.length > 0 ? ["reserved"] : []),
  ];
  return states.join(",");
}
