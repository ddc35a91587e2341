/** Runtime classes: select the container runtime for a pod. */
import type { Toleration } from "../../gen/core-v1.ts";
import type { RuntimeClass } from "../../gen/node-v1.ts";
import { dnsLabelError } from "../../meta/names.ts";
import { RUNTIME_CLASSES } from "../../resources.ts";
import { nodeLabelDeprecation } from "../../types/deprecated-node-labels.ts";
import { checkTolerations } from "../../types/toleration.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkImmutable } from "../../validation/validate-amount.ts";
import { validateLabels } from "../../validation/validate-meta.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const RUNTIME_CLASS: KindDefinition<RuntimeClass> = {
  ...RUNTIME_CLASSES,
  singular: "runtimeclass",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "runtimeclasses" },
  defaults: (runtime) => runtime,
  strategy: { ...clientOwnedStrategy<RuntimeClass>(), updatesUnconditionally: false },
  rules: {
    ...METADATA_ONLY,
    always: validateRuntimeClass,
    update: (now, before, errors) =>
      checkImmutable("handler", { now: now.handler, before: before.handler }, errors),
  },
  warnings: ({ scheduling }) =>
    Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) => {
      const why = nodeLabelDeprecation(key);
      return why === undefined ? [] : `scheduling.nodeSelector: ${why}`;
    }),
  columns: [NAME, column("Handler", ({ handler }) => handler), AGE],
  selectableFields: [],
};

function validateRuntimeClass(runtime: RuntimeClass, errors: FieldErrors): void {
  const { scheduling } = runtime;
  const handler = runtime.handler ?? "";
  const error = dnsLabelError(handler);
  if (handler === "") errors.required("handler");
  else if (error !== undefined) errors.invalid("handler", handler, error);
  validateLabels(scheduling?.nodeSelector, "scheduling.nodeSelector", errors);
  validateTolerations(scheduling?.tolerations ?? [], errors);
}

/** Kubernetes repeats the name of the list in the path of an invalid toleration. */
function validateTolerations(tolerations: readonly Toleration[], errors: FieldErrors): void {
  const at = "scheduling.tolerations";
  checkTolerations(tolerations, `${at}.tolerations`, errors);
  const seen = new Set<string>();
  for (const [i, one] of tolerations.entries()) {
    const { key = "", operator = "", value = "", effect = "" } = one;
    const id = JSON.stringify([key, operator, value, effect]);
    if (seen.has(id)) errors.duplicate(`${at}[${i}]`, one);
    seen.add(id);
  }
}
