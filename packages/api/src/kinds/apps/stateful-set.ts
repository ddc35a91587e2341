/** Stateful sets: pods that keep their names and volumes. */
import type { StatefulSet } from "../../gen/apps-v1.ts";
import type { PersistentVolumeClaim } from "../../gen/core-v1.ts";
import { STATEFUL_SETS } from "../../resources.ts";
import { claimWarnings } from "../../types/volume-warnings.ts";
import { AGE, column, NAME, TEMPLATE_COLUMNS } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import {
  historyWarnings,
  METADATA_ONLY,
  templateWarnings,
  workloadStrategy,
} from "../strategies.ts";
import { scaleSubresource, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import {
  validateNewStatefulSet,
  validateStatefulSet,
  validateStatefulSetUpdate,
} from "./stateful-set-rules.ts";
import { validateStatefulSetStatus } from "./workload-status-rules.ts";

export const STATEFUL_SET: KindDefinition<StatefulSet> = {
  ...STATEFUL_SETS,
  singular: "statefulset",
  shortNames: ["sts"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [scaleSubresource<StatefulSet>(), statusSubresource(STATEFUL_SETS)],
  storage: { folder: "statefulsets" },
  defaults: applyStatefulSetDefaults,
  strategy: workloadStrategy<StatefulSet>({ replicas: 0, availableReplicas: 0 }),
  rules: {
    ...METADATA_ONLY,
    // The name becomes part of the pods' host names.
    nameForm: "label",
    always: validateStatefulSet,
    create: validateNewStatefulSet,
    update: validateStatefulSetUpdate,
    status: validateStatefulSetStatus,
  },
  warnings: (now, before) => [
    ...templateWarnings(now, before),
    // Kubernetes' paths lack the field `spec` in a new set, and capitalize it later.
    ...(now.spec?.volumeClaimTemplates ?? []).flatMap(({ spec }, i) =>
      claimWarnings(spec, `spec.volumeClaimTemplates[${i}]${before ? ".Spec" : ""}`),
    ),
    ...historyWarnings(now),
  ],
  columns: [
    NAME,
    column("Ready", (set) => `${set.status?.readyReplicas ?? 0}/${set.spec?.replicas ?? 0}`),
    AGE,
    ...TEMPLATE_COLUMNS.filter(({ name }) => name !== "Selector"),
  ],
  selectableFields: [],
};

function applyStatefulSetDefaults(set: StatefulSet): StatefulSet {
  const { spec } = set;
  if (!spec) return set;
  const { persistentVolumeClaimRetentionPolicy: retention, volumeClaimTemplates: claims } = spec;
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  // Kubernetes sets no `rollingUpdate` defaults if only `type: RollingUpdate` is given. Tools that
  // compare the object with its manifest would otherwise report a difference.
  const isRolling = type === undefined || (type === "RollingUpdate" && rollingUpdate);
  return {
    ...set,
    spec: {
      podManagementPolicy: "OrderedReady",
      replicas: 1,
      revisionHistoryLimit: 10,
      ...spec,
      updateStrategy: {
        ...spec.updateStrategy,
        type: type ?? "RollingUpdate",
        ...(isRolling
          ? { rollingUpdate: { partition: 0, maxUnavailable: 1, ...rollingUpdate } }
          : {}),
      },
      persistentVolumeClaimRetentionPolicy: {
        whenDeleted: retention?.whenDeleted ?? "Retain",
        whenScaled: retention?.whenScaled ?? "Retain",
      },
      ...(claims ? { volumeClaimTemplates: claims.map(applyClaimTemplateDefaults) } : {}),
    },
  };
}

/**
 * Completes a volume claim template as kube-apiserver does. The result is a full object in phase
 * Pending.
 */
function applyClaimTemplateDefaults({
  status: report,
  ...claim
}: PersistentVolumeClaim): PersistentVolumeClaim {
  return {
    ...claim,
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    status: { phase: "Pending", ...report },
  };
}
