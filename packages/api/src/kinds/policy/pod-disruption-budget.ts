/** Pod disruption budgets: how many of the selected pods may be unavailable at the same time. */
import type { PodDisruptionBudget } from "../../gen/policy-v1.ts";
import { POD_DISRUPTION_BUDGETS } from "../../resources.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import {
  checkFieldsNotNegative,
  validateAmount,
  validateMaxPercent,
} from "../../validation/validate-amount.ts";
import { AGE, column, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

const COUNTS = ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] as const;
const EVICTION_POLICIES = ["AlwaysAllow", "IfHealthyBudget"];

export const POD_DISRUPTION_BUDGET: KindDefinition<PodDisruptionBudget> = {
  ...POD_DISRUPTION_BUDGETS,
  singular: "poddisruptionbudget",
  shortNames: ["pdb"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(POD_DISRUPTION_BUDGETS)],
  storage: { folder: "poddisruptionbudgets" },
  defaults: (budget) => budget,
  strategy: {
    ...workloadStrategy<PodDisruptionBudget>({
      currentHealthy: 0,
      desiredHealthy: 0,
      disruptionsAllowed: 0,
      expectedPods: 0,
    }),
    updatesUnconditionally: false,
  },
  rules: {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    always: validateBudget,
    status: (now, _before, errors) =>
      checkFieldsNotNegative(now.status, COUNTS, { at: "status", errors }),
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Min Available", ({ spec }) => String(spec?.minAvailable ?? "N/A")),
    column("Max Unavailable", ({ spec }) => String(spec?.maxUnavailable ?? "N/A")),
    integerColumn("Allowed Disruptions", (budget) => budget.status?.disruptionsAllowed ?? 0),
    AGE,
  ],
  selectableFields: [],
};

function validateBudget({ spec = {} }: PodDisruptionBudget, errors: FieldErrors): void {
  const { minAvailable, maxUnavailable, unhealthyPodEvictionPolicy: policy } = spec;
  if (minAvailable !== undefined && maxUnavailable !== undefined)
    errors.invalid("spec", spec, "minAvailable and maxUnavailable cannot be both set");
  for (const [field, amount] of Object.entries({ minAvailable, maxUnavailable })) {
    validateAmount(amount, `spec.${field}`, errors);
    validateMaxPercent(amount, `spec.${field}`, errors);
  }
  if (policy !== undefined && !EVICTION_POLICIES.includes(policy))
    errors.notSupported("spec.unhealthyPodEvictionPolicy", policy, EVICTION_POLICIES);
}
