/** Horizontal pod autoscalers. Served as v1 and v2, stored as v2. */
import type { HorizontalPodAutoscaler as Old } from "../../gen/autoscaling-v1.ts";
import type { HorizontalPodAutoscaler, HPAScalingRules } from "../../gen/autoscaling-v2.ts";
import type { Resource } from "../../resource.ts";
import { HORIZONTAL_POD_AUTOSCALERS } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateAutoscaler, validateAutoscalerStatus } from "./autoscaler-rules.ts";
import {
  toV2Autoscaler,
  cpuMetric,
  toV1Autoscaler,
  withoutFieldAnnotations,
} from "./convert-autoscaler.ts";
import { targetsText } from "./metric-cells.ts";

const DISCOVERED = {
  singular: "horizontalpodautoscaler",
  shortNames: ["hpa"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
} as const;
const FOLDER = "horizontalpodautoscalers";

export const HORIZONTAL_POD_AUTOSCALER: KindDefinition<HorizontalPodAutoscaler> = {
  ...HORIZONTAL_POD_AUTOSCALERS,
  ...DISCOVERED,
  subresources: [statusSubresource(HORIZONTAL_POD_AUTOSCALERS)],
  storage: { folder: FOLDER },
  defaults: applyAutoscalerDefaults,
  strategy: workloadStrategy<HorizontalPodAutoscaler>({ desiredReplicas: 0 }),
  rules: {
    ...METADATA_ONLY,
    always: validateAutoscaler,
    status: validateAutoscalerStatus,
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Reference", ({ spec }) => {
      const { kind = "", name = "" } = spec?.scaleTargetRef ?? {};
      return `${kind}/${name}`;
    }),
    column("Targets", targetsText),
    column("MinPods", ({ spec }) => String(spec?.minReplicas ?? "<unset>")),
    column("MaxPods", ({ spec }) => spec?.maxReplicas ?? 0),
    column("Replicas", (autoscaler) => autoscaler.status?.currentReplicas ?? 0),
    AGE,
  ],
  selectableFields: [],
};

const OLD: Resource<Old> = {
  group: "autoscaling",
  version: "v1",
  resource: FOLDER,
  kind: "HorizontalPodAutoscaler",
  namespaced: true,
};

export const HORIZONTAL_POD_AUTOSCALER_V1: KindDefinition<Old, HorizontalPodAutoscaler> = {
  ...OLD,
  ...DISCOVERED,
  subresources: [statusSubresource(OLD)],
  storage: {
    folder: FOLDER,
    form: {
      kind: HORIZONTAL_POD_AUTOSCALERS,
      toStored: toV2Autoscaler,
      fromStored: toV1Autoscaler,
    },
  },
  defaults: applyAutoscalerDefaults,
  strategy: HORIZONTAL_POD_AUTOSCALER.strategy,
  rules: HORIZONTAL_POD_AUTOSCALER.rules,
  warnings: NO_WARNINGS,
  selectableFields: [],
  columns: HORIZONTAL_POD_AUTOSCALER.columns.map((one) => ({
    ...one,
    cell: (autoscaler, nowMs) => one.cell(toV2Autoscaler(autoscaler), nowMs),
  })),
};

/**
 * The default target for an autoscaler without metrics, as a percentage of the pods' CPU requests.
 */
const DEFAULT_CPU_USE = 80;

/** Defaults that apply if `behavior` is set. Otherwise the controller's flags apply. */
const SCALE_UP: HPAScalingRules = {
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies: [
    { type: "Pods", value: 4, periodSeconds: 15 },
    { type: "Percent", value: 100, periodSeconds: 15 },
  ],
};
const SCALE_DOWN: HPAScalingRules = {
  selectPolicy: "Max",
  policies: [{ type: "Percent", value: 100, periodSeconds: 15 }],
};

function applyAutoscalerDefaults(autoscaler: HorizontalPodAutoscaler): HorizontalPodAutoscaler {
  const { spec, metadata } = autoscaler;
  if (!spec) return autoscaler;
  const { behavior, metrics = [] } = spec;
  return {
    ...autoscaler,
    metadata: { ...metadata, annotations: withoutFieldAnnotations(metadata.annotations) },
    spec: {
      ...spec,
      minReplicas: spec.minReplicas ?? 1,
      metrics: metrics.length > 0 ? metrics : [cpuMetric(DEFAULT_CPU_USE)],
      ...(behavior && {
        behavior: {
          scaleUp: { ...SCALE_UP, ...behavior.scaleUp },
          scaleDown: { ...SCALE_DOWN, ...behavior.scaleDown },
        },
      }),
    },
  };
}
