/** Claim templates: each pod that refers to one gets its own claim. */
import { loadDeviceSelectors } from "../../cel/load-device-selectors.ts";
import { equalTrees } from "../../codec/json-tree.ts";
import type { ResourceClaimTemplate } from "../../gen/resource-v1.ts";
import { validateLabels } from "../../validation/validate-meta.ts";
import { AGE, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { applyClaimSpecDefaults, validateClaimSpec } from "./device-request-rules.ts";

export const RESOURCE_CLAIM_TEMPLATE: KindDefinition<ResourceClaimTemplate> = {
  group: "resource.k8s.io",
  version: "v1",
  resource: "resourceclaimtemplates",
  kind: "ResourceClaimTemplate",
  namespaced: true,
  singular: "resourceclaimtemplate",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "resourceclaimtemplates" },
  defaults: (template) => ({
    ...template,
    spec: { ...template.spec, spec: applyClaimSpecDefaults(template.spec?.spec ?? {}) },
  }),
  strategy: clientOwnedStrategy<ResourceClaimTemplate>(),
  rules: {
    ...METADATA_ONLY,
    load: loadDeviceSelectors,
    create: ({ spec }, errors) => {
      validateLabels(spec.metadata?.labels, "spec.metadata.labels", errors);
      validateClaimSpec(spec.spec, "spec.spec", errors);
    },
    update: ({ spec }, before, errors) => {
      if (!equalTrees(spec, before.spec)) errors.invalid("spec", spec, "field is immutable");
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, AGE],
  selectableFields: [],
};
