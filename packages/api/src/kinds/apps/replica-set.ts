/** Replica sets: a number of pods from one template. */
import type { ReplicaSet } from "../../gen/apps-v1.ts";
import { REPLICA_SETS } from "../../resources.ts";
import { AGE, integerColumn, NAME, TEMPLATE_COLUMNS } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy, workloadWarnings } from "../strategies.ts";
import { scaleSubresource, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { checkSelectorUnchanged, validateWorkload } from "./workload-rules.ts";
import { validateReplicaSetStatus } from "./workload-status-rules.ts";

export const REPLICA_SET: KindDefinition<ReplicaSet> = {
  ...REPLICA_SETS,
  singular: "replicaset",
  shortNames: ["rs"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [scaleSubresource<ReplicaSet>(), statusSubresource(REPLICA_SETS)],
  storage: { folder: "replicasets" },
  defaults: (replicaSet) => {
    const { spec } = replicaSet;
    return spec ? { ...replicaSet, spec: { replicas: 1, ...spec } } : replicaSet;
  },
  strategy: workloadStrategy<ReplicaSet>({ replicas: 0 }),
  rules: {
    ...METADATA_ONLY,
    always: ({ spec }, errors) => validateWorkload(spec, errors),
    update: (now, before, errors) =>
      checkSelectorUnchanged(now.spec?.selector, before.spec?.selector, errors),
    status: validateReplicaSetStatus,
  },
  warnings: workloadWarnings,
  columns: [
    NAME,
    integerColumn("Desired", ({ spec }) => spec?.replicas ?? 0),
    integerColumn("Current", (replicaSet) => replicaSet.status?.replicas ?? 0),
    integerColumn("Ready", (replicaSet) => replicaSet.status?.readyReplicas ?? 0),
    AGE,
    ...TEMPLATE_COLUMNS,
  ],
  selectableFields: [
    { name: "status.replicas", read: (set) => String(set.status?.replicas ?? "") },
  ],
};
