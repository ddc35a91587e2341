/** Deployments: the controller creates a replica set for each template. */
import type { Deployment } from "../../gen/apps-v1.ts";
import { DEPLOYMENTS } from "../../resources.ts";
import { AGE, column, NAME, TEMPLATE_COLUMNS } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy, workloadWarnings } from "../strategies.ts";
import { scaleSubresource, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateStrategy } from "./deployment-strategy-rules.ts";
import { checkSelectorUnchanged, validateWorkload } from "./workload-rules.ts";
import { validateDeploymentStatus } from "./workload-status-rules.ts";

export const DEPLOYMENT: KindDefinition<Deployment> = {
  ...DEPLOYMENTS,
  singular: "deployment",
  shortNames: ["deploy"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [scaleSubresource<Deployment>(), statusSubresource(DEPLOYMENTS)],
  storage: { folder: "deployments" },
  defaults: applyDeploymentDefaults,
  strategy: {
    ...workloadStrategy<Deployment>(),
    generationOf: ({ spec, metadata }) => ({ spec, annotations: metadata.annotations }),
    prepareStatus: (now, { metadata }) => ({
      ...now,
      metadata: { ...now.metadata, labels: metadata.labels },
    }),
  },
  rules: {
    ...METADATA_ONLY,
    always: ({ spec }, errors) => {
      validateWorkload(spec, errors);
      validateStrategy(spec, errors);
    },
    update: (now, before, errors) =>
      checkSelectorUnchanged(now.spec?.selector, before.spec?.selector, errors),
    status: validateDeploymentStatus,
  },
  warnings: workloadWarnings,
  columns: [
    NAME,
    column(
      "Ready",
      (deployment) => `${deployment.status?.readyReplicas ?? 0}/${deployment.spec?.replicas ?? 0}`,
    ),
    column("Up-to-date", (deployment) => deployment.status?.updatedReplicas ?? 0),
    column("Available", (deployment) => deployment.status?.availableReplicas ?? 0),
    AGE,
    ...TEMPLATE_COLUMNS,
  ],
  selectableFields: [],
};

function applyDeploymentDefaults(deployment: Deployment): Deployment {
  const { spec } = deployment;
  if (!spec) return deployment;
  const type = spec.strategy?.type ?? "RollingUpdate";
  const rolling = { maxUnavailable: "25%", maxSurge: "25%", ...spec.strategy?.rollingUpdate };
  return {
    ...deployment,
    spec: {
      replicas: 1,
      revisionHistoryLimit: 10,
      progressDeadlineSeconds: 600,
      ...spec,
      strategy: {
        ...spec.strategy,
        type,
        ...(type === "RollingUpdate" ? { rollingUpdate: rolling } : {}),
      },
    },
  };
}
