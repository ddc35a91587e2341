/** Daemon sets: one pod on each selected node. */
import { type Integer, parseInteger, increment } from "../../codec/integer.ts";
import { equalTrees } from "../../codec/json-tree.ts";
import type { DaemonSet } from "../../gen/apps-v1.ts";
import { DAEMON_SETS } from "../../resources.ts";
import { AGE, column, integerColumn, labelsText, NAME, TEMPLATE_COLUMNS } from "../columns.ts";
import type { KindDefinition, WriteStrategy } from "../kind-definition.ts";
import { METADATA_ONLY, templateWarnings, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateDaemonSet } from "./daemon-set-rules.ts";
import { checkSelectorUnchanged } from "./workload-rules.ts";
import { validateDaemonSetStatus } from "./workload-status-rules.ts";

/** This annotation counts template changes. Before v1, the count was a field. */
const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

const WORKLOAD = workloadStrategy<DaemonSet>({
  currentNumberScheduled: 0,
  desiredNumberScheduled: 0,
  numberMisscheduled: 0,
  numberReady: 0,
});

const STRATEGY: WriteStrategy<DaemonSet> = {
  ...WORKLOAD,
  prepareCreate: (set) => withTemplateGeneration(WORKLOAD.prepareCreate(set), 1),
  prepareUpdate: (now, before) => {
    const known = parseInteger(before.metadata.annotations?.[TEMPLATE_GENERATION] ?? "") || 1;
    const isSame = equalTrees(now.spec?.template, before.spec?.template);
    return withTemplateGeneration(
      WORKLOAD.prepareUpdate(now, before),
      isSame ? known : increment(known),
    );
  },
};

export const DAEMON_SET: KindDefinition<DaemonSet> = {
  ...DAEMON_SETS,
  singular: "daemonset",
  shortNames: ["ds"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(DAEMON_SETS)],
  storage: { folder: "daemonsets" },
  defaults: applyDaemonSetDefaults,
  strategy: STRATEGY,
  rules: {
    ...METADATA_ONLY,
    always: validateDaemonSet,
    update: (now, before, errors) =>
      checkSelectorUnchanged(now.spec?.selector, before.spec?.selector, errors),
    status: validateDaemonSetStatus,
  },
  warnings: (now, before) =>
    equalTrees(now.spec?.template, before?.spec?.template) ? [] : templateWarnings(now, before),
  columns: [
    NAME,
    integerColumn("Desired", (set) => set.status?.desiredNumberScheduled ?? 0),
    integerColumn("Current", (set) => set.status?.currentNumberScheduled ?? 0),
    integerColumn("Ready", (set) => set.status?.numberReady ?? 0),
    integerColumn("Up-to-date", (set) => set.status?.updatedNumberScheduled ?? 0),
    integerColumn("Available", (set) => set.status?.numberAvailable ?? 0),
    column("Node Selector", ({ spec }) => labelsText(spec?.template.spec?.nodeSelector)),
    AGE,
    ...TEMPLATE_COLUMNS,
  ],
  selectableFields: [],
};

function applyDaemonSetDefaults(set: DaemonSet): DaemonSet {
  const { spec } = set;
  if (!spec) return set;
  const type = spec.updateStrategy?.type ?? "RollingUpdate";
  const rolling = { maxUnavailable: 1, maxSurge: 0, ...spec.updateStrategy?.rollingUpdate };
  return {
    ...set,
    spec: {
      revisionHistoryLimit: 10,
      ...spec,
      updateStrategy: {
        ...spec.updateStrategy,
        type,
        ...(type === "RollingUpdate" ? { rollingUpdate: rolling } : {}),
      },
    },
  };
}

function withTemplateGeneration(set: DaemonSet, generation: Integer): DaemonSet {
  const annotations = { ...set.metadata.annotations, [TEMPLATE_GENERATION]: String(generation) };
  return { ...set, metadata: { ...set.metadata, annotations } };
}
