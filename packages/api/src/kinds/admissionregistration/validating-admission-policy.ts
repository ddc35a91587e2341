/** Validating admission policies: expressions that a write must satisfy. */
import type { ValidatingAdmissionPolicy } from "../../gen/admissionregistration-v1.ts";
import type { Resource } from "../../resource.ts";
import { AGE, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, withMetadataOf, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { loadExpressionChecks } from "./load-expression-checks.ts";
import { applyPolicyDefaults } from "./operation-rules.ts";
import { PARAM_KIND } from "./policy-columns.ts";
import { validatePolicy, validatePolicyStatus } from "./policy-rules.ts";

const POLICIES: Resource<ValidatingAdmissionPolicy> = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  resource: "validatingadmissionpolicies",
  kind: "ValidatingAdmissionPolicy",
  namespaced: false,
};

export const VALIDATING_ADMISSION_POLICY: KindDefinition<ValidatingAdmissionPolicy> = {
  ...POLICIES,
  singular: "validatingadmissionpolicy",
  shortNames: [],
  categories: ["api-extensions"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(POLICIES)],
  storage: { folder: "validatingadmissionpolicies" },
  defaults: applyPolicyDefaults,
  strategy: {
    ...workloadStrategy<ValidatingAdmissionPolicy>(),
    updatesUnconditionally: false,
    prepareStatus: withMetadataOf,
  },
  rules: {
    ...METADATA_ONLY,
    load: loadExpressionChecks,
    always: validatePolicy,
    status: validatePolicyStatus,
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    integerColumn("Validations", ({ spec }) => spec?.validations?.length ?? 0),
    PARAM_KIND,
    AGE,
  ],
  selectableFields: [],
};
