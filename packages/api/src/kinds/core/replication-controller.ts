/** Replication controllers: the predecessors of replica sets, whose selectors have no operators. */
import type { ReplicationController } from "../../gen/core-v1.ts";
import { REPLICATION_CONTROLLERS } from "../../resources.ts";
import { matchesLabels, selectorText } from "../../selectors/label-selector.ts";
import { checkPodTemplate } from "../../types/pod-template.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkNotNegative } from "../../validation/validate-amount.ts";
import { validateReplicaSetStatus } from "../apps/workload-status-rules.ts";
import { validateLongRunningTemplate } from "../apps/workload-rules.ts";
import { AGE, integerColumn, labelsText, NAME, TEMPLATE_COLUMNS, wideColumn } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy, workloadWarnings } from "../strategies.ts";
import { scaleSubresourceWithSelector, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const REPLICATION_CONTROLLER: KindDefinition<ReplicationController> = {
  ...REPLICATION_CONTROLLERS,
  singular: "replicationcontroller",
  shortNames: ["rc"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [
    scaleSubresourceWithSelector<ReplicationController>(({ spec }) =>
      selectorText({ matchLabels: spec?.selector }),
    ),
    statusSubresource(REPLICATION_CONTROLLERS),
  ],
  storage: { folder: "controllers" },
  defaults: applyControllerDefaults,
  strategy: { ...workloadStrategy<ReplicationController>({ replicas: 0 }), orphans: {} },
  rules: {
    ...METADATA_ONLY,
    always: validateController,
    status: validateReplicaSetStatus,
  },
  warnings: workloadWarnings,
  columns: [
    NAME,
    integerColumn("Desired", ({ spec }) => spec?.replicas ?? 0),
    integerColumn("Current", (controller) => controller.status?.replicas ?? 0),
    integerColumn("Ready", (controller) => controller.status?.readyReplicas ?? 0),
    AGE,
    ...TEMPLATE_COLUMNS.filter(({ name }) => name !== "Selector").map((one) => ({
      ...one,
      cell: ({ metadata, spec }: ReplicationController, nowMs: number) =>
        one.cell({ metadata, spec: { template: spec?.template } }, nowMs),
    })),
    wideColumn("Selector", ({ spec }) => labelsText(spec?.selector)),
  ],
  selectableFields: [{ name: "status.replicas", read: (one) => String(one.status?.replicas ?? 0) }],
};

/** The controller's selector and labels default to the template's labels. */
function applyControllerDefaults(controller: ReplicationController): ReplicationController {
  const { spec, metadata } = controller;
  if (!spec) return controller;
  const { labels } = spec.template?.metadata ?? {};
  const orLabels = (own: Readonly<Record<string, string>> | undefined) =>
    Object.keys(own ?? {}).length > 0 ? own : (labels ?? own);
  return {
    ...controller,
    metadata: { ...metadata, labels: orLabels(metadata.labels) },
    spec: { replicas: 1, ...spec, selector: orLabels(spec.selector) },
  };
}

function validateController({ spec }: ReplicationController, errors: FieldErrors): void {
  if (!spec) return errors.required("spec");
  const { selector = {}, template } = spec;
  checkNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  checkNotNegative(spec.replicas, "spec.replicas", errors);
  if (Object.keys(selector).length === 0) errors.required("spec.selector");
  if (!template) return errors.required("spec.template");
  const { labels } = template.metadata ?? {};
  if (!matchesLabels({ matchLabels: selector }, labels)) {
    const why = "`selector` does not match template `labels`";
    errors.invalid("spec.template.metadata.labels", labels, why);
  }
  checkPodTemplate(template, "spec.template", errors);
  validateLongRunningTemplate(template, "ReplicationController", errors);
}
