/** Validating admission policies: expressions that a write must satisfy. */
import type { ValidatingAdmissionPolicy } from "../../gen/admissionregistration-v1.js";
import type { Resource } from "../../resource.js";
import { AGE, integerColumn, NAME } from "../columns.js";
import type { KindDefinition } from "../kind-definition.js";
import { METADATA_ONLY, NO_WARNINGS, withMetadataOf, workloadStrategy } from "../strategies.js";
import { statusSubresource } from "../subresources.js";
import { COLLECTION_VERBS } from "../verbs.js";
import { loadExpressionChecks } from "./load-expression-checks.js";
import { applyPolicyDefaults } from "./operation-rules.js";
import { PARAM_KIND } from "./policy-columns.js";
import { validatePolicy, validatePolicyStatus } from "./policy-rules.js";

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
