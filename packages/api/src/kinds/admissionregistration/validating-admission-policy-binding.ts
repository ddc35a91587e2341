/**
 * Policy bindings select the objects that a policy applies to. They also set its parameters and the
 * action on a violation.
 */
import type { ValidatingAdmissionPolicyBinding } from "../../gen/admissionregistration-v1.ts";
import { AGE, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { applyBindingDefaults } from "./operation-rules.ts";
import { PARAM_REF, POLICY_NAME } from "./policy-columns.ts";
import { validatePolicyBinding } from "./policy-rules.ts";

export const VALIDATING_ADMISSION_POLICY_BINDING: KindDefinition<ValidatingAdmissionPolicyBinding> =
  {
    group: "admissionregistration.k8s.io",
    version: "v1",
    resource: "validatingadmissionpolicybindings",
    kind: "ValidatingAdmissionPolicyBinding",
    namespaced: false,
    singular: "validatingadmissionpolicybinding",
    shortNames: [],
    categories: ["api-extensions"],
    verbs: COLLECTION_VERBS,
    subresources: [],
    storage: { folder: "validatingadmissionpolicybindings" },
    defaults: applyBindingDefaults,
    strategy: {
      ...clientOwnedStrategy<ValidatingAdmissionPolicyBinding>(),
      updatesUnconditionally: false,
      generationOf: ({ spec = {} }) => spec,
    },
    rules: { ...METADATA_ONLY, always: validatePolicyBinding },
    warnings: NO_WARNINGS,
    columns: [NAME, POLICY_NAME, PARAM_REF, AGE],
    selectableFields: [],
  };
