/** Mutating admission policies: expressions that change a write (pkg/apis/admissionregistration/validation). */
import type { MutatingAdmissionPolicy, Mutation } from "../../gen/admissionregistration-v1.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { expressionChecks, loadExpressionChecks } from "./load-expression-checks.ts";
import { applyPolicyDefaults, validateMutatedOperations } from "./operation-rules.ts";
import { PARAM_KIND } from "./policy-columns.ts";
import { validateCommonPolicyFields } from "./policy-rules.ts";

export const MUTATING_ADMISSION_POLICY: KindDefinition<MutatingAdmissionPolicy> = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  resource: "mutatingadmissionpolicies",
  kind: "MutatingAdmissionPolicy",
  namespaced: false,
  singular: "mutatingadmissionpolicy",
  shortNames: [],
  categories: ["api-extensions"],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "mutatingadmissionpolicies" },
  defaults: applyPolicyDefaults,
  strategy: {
    ...clientOwnedStrategy<MutatingAdmissionPolicy>(),
    updatesUnconditionally: false,
    generationOf: ({ spec = {} }) => spec,
  },
  rules: { ...METADATA_ONLY, load: loadExpressionChecks, always: validateMutatingPolicy },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    integerColumn("Mutations", ({ spec }) => spec?.mutations?.length ?? 0),
    PARAM_KIND,
    AGE,
  ],
  selectableFields: [],
};

const REINVOCATIONS = ["IfNeeded", "Never"];
/** The field for each `patchType`. */
const PATCH_FIELDS = { ApplyConfiguration: "applyConfiguration", JSONPatch: "jsonPatch" } as const;
const PATCH_TYPES = Object.keys(PATCH_FIELDS) as readonly (keyof typeof PATCH_FIELDS)[]; // The constant above has exactly these keys.

function validateMutatingPolicy(
  { metadata, spec = {} }: Given<MutatingAdmissionPolicy>,
  errors: FieldErrors,
): void {
  const { mutations = [], reinvocationPolicy = "", matchConstraints } = spec;
  validateCommonPolicyFields(spec, errors);
  validateMutatedOperations(matchConstraints, "spec.matchConstraints", errors);
  if (mutations.length === 0)
    errors.required("spec.mutations", "mutations must contain at least one item");
  for (const [i, one] of mutations.entries()) validateMutation(one, `spec.mutations[${i}]`, errors);
  if (reinvocationPolicy === "") errors.required("spec.reinvocationPolicy");
  else if (!REINVOCATIONS.includes(reinvocationPolicy))
    errors.notSupported("spec.reinvocationPolicy", reinvocationPolicy, REINVOCATIONS);
  expressionChecks().checkMutatingPolicy({ metadata, spec }, errors);
}

function validateMutation(mutation: Given<Mutation>, at: string, errors: FieldErrors): void {
  const { patchType = "" } = mutation;
  const type = PATCH_TYPES.find((one) => one === patchType);
  if (patchType === "") return errors.required(`${at}.patchType`);
  if (!type) return errors.notSupported(`${at}.patchType`, patchType, PATCH_TYPES);
  const wanted = PATCH_FIELDS[type];
  const patch = mutation[wanted];
  if (!patch) errors.required(`${at}.${wanted}`, `must be specified when patchType is ${type}`);
  else if (!patch.expression?.trim()) errors.required(`${at}.${wanted}.expression`);
  for (const other of Object.values(PATCH_FIELDS)) {
    if (other === wanted || !mutation[other]) continue;
    const why = `must not be specified when patchType is ${type}`;
    errors.invalid(`${at}.${other}`, `{${other}}`, why);
  }
}
