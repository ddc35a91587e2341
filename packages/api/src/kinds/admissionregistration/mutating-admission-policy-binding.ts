/** Mutating policy bindings select the writes that a policy changes, and supply its parameters. */
import type { MutatingAdmissionPolicyBinding } from "../../gen/admissionregistration-v1.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { applyBindingDefaults, validateMutatedOperations } from "./operation-rules.ts";
import { PARAM_REF, POLICY_NAME } from "./policy-columns.ts";
import { validateCommonBindingFields } from "./policy-rules.ts";

export const MUTATING_ADMISSION_POLICY_BINDING: KindDefinition<MutatingAdmissionPolicyBinding> = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  resource: "mutatingadmissionpolicybindings",
  kind: "MutatingAdmissionPolicyBinding",
  namespaced: false,
  singular: "mutatingadmissionpolicybinding",
  shortNames: [],
  categories: ["api-extensions"],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "mutatingadmissionpolicybindings" },
  defaults: applyBindingDefaults,
  strategy: {
    ...clientOwnedStrategy<MutatingAdmissionPolicyBinding>(),
    updatesUnconditionally: false,
    generationOf: ({ spec = {} }) => spec,
  },
  rules: { ...METADATA_ONLY, always: validateBinding },
  warnings: NO_WARNINGS,
  columns: [NAME, POLICY_NAME, PARAM_REF, AGE],
  selectableFields: [],
};

function validateBinding(
  { spec = {} }: Given<MutatingAdmissionPolicyBinding>,
  errors: FieldErrors,
): void {
  validateCommonBindingFields(spec, errors);
  validateMutatedOperations(spec.matchResources, "spec.matchResources", errors);
}
