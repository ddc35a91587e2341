/** Priority classes: names for the importance of pods. */
import type { PriorityClass } from "../../gen/scheduling-v1.ts";
import { PRIORITY_CLASSES } from "../../resources.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkImmutable } from "../../validation/validate-amount.ts";
import { AGE, booleanColumn, column, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { MAX_USER_PRIORITY, SYSTEM_PREFIX, SYSTEM_PRIORITY_CLASSES } from "./system-priorities.ts";

const PREEMPTION_POLICIES = ["PreemptLowerPriority", "Never"];

export const PRIORITY_CLASS: KindDefinition<PriorityClass> = {
  ...PRIORITY_CLASSES,
  singular: "priorityclass",
  shortNames: ["pc"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "priorityclasses" },
  defaults: (priority) =>
    priority.preemptionPolicy === undefined
      ? { ...priority, preemptionPolicy: "PreemptLowerPriority" }
      : priority,
  // The generation never changes, because all important fields are immutable.
  strategy: { ...clientOwnedStrategy<PriorityClass>(), generationOf: () => "" },
  rules: {
    ...METADATA_ONLY,
    always: ({ preemptionPolicy: policy }, errors) => {
      if (policy !== undefined && !PREEMPTION_POLICIES.includes(policy))
        errors.notSupported("preemptionPolicy", policy, PREEMPTION_POLICIES);
    },
    create: validateValue,
    update: (now, before, errors) => {
      if (now.value !== before.value) errors.forbidden("value", "may not be changed in an update.");
      const policies = { now: now.preemptionPolicy, before: before.preemptionPolicy };
      checkImmutable("preemptionPolicy", policies, errors);
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    integerColumn("Value", ({ value }) => value ?? 0),
    booleanColumn("Global-Default", ({ globalDefault = false }) => globalDefault),
    AGE,
    column("PreemptionPolicy", ({ preemptionPolicy = "" }) => preemptionPolicy),
  ],
  selectableFields: [],
};

function validateValue(priority: PriorityClass, errors: FieldErrors): void {
  const { globalDefault = false } = priority;
  const value = priority.value ?? 0;
  const { name = "" } = priority.metadata;
  if (!name.startsWith(SYSTEM_PREFIX)) {
    if (value <= MAX_USER_PRIORITY) return;
    const why = `maximum allowed value of a user defined priority is ${MAX_USER_PRIORITY}`;
    return errors.forbidden("value", why);
  }
  const known = SYSTEM_PRIORITY_CLASSES.find(({ metadata }) => metadata.name === name);
  const problem = !known
    ? `${name} is not a known system priority class`
    : known.value !== value
      ? `value of ${name} PriorityClass must be ${known.value}`
      : globalDefault
        ? `globalDefault of ${name} PriorityClass must be false`
        : undefined;
  if (problem === undefined) return;
  const why = `priority class names with '${SYSTEM_PREFIX}' prefix are reserved for system use only. error: ${problem}`;
  errors.forbidden("metadata.name", why);
}
