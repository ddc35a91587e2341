/**
 * metrics.k8s.io, compatible with metrics-server (k8s.io/metrics pkg/apis/metrics/v1beta1). Used by
 * `kubectl top` and by autoscalers. Nothing is stored: values are measured on request.
 */
import type { KubeObject } from "../../resource.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";

/** CPU and memory as quantities. */
export interface ResourceUsage {
  readonly cpu: string;
  readonly memory: string;
}

interface MetricsSample extends KubeObject {
  /** The end of the measurement. */
  readonly timestamp: string;
  /** The duration of the measurement. */
  readonly window: string;
}

export interface NodeMetrics extends MetricsSample {
  readonly usage: ResourceUsage;
}

export interface PodMetrics extends MetricsSample {
  readonly containers: readonly { readonly name: string; readonly usage: ResourceUsage }[];
}

export const NODE_METRICS: KindDefinition<NodeMetrics> = {
  ...metricsKind<NodeMetrics>("nodes", "NodeMetrics"),
  namespaced: false,
};

export const POD_METRICS: KindDefinition<PodMetrics> = {
  ...metricsKind<PodMetrics>("pods", "PodMetrics"),
  namespaced: true,
};

function metricsKind<T extends MetricsSample>(
  resource: string,
  kind: string,
): Omit<KindDefinition<T>, "namespaced"> {
  return {
    group: "metrics.k8s.io",
    version: "v1beta1",
    resource,
    kind,
    singular: "",
    shortNames: [],
    categories: [],
    verbs: ["get", "list"],
    subresources: [],
    storage: { folder: `metrics.k8s.io/${resource}`, isComputed: true },
    defaults: (object) => object,
    strategy: clientOwnedStrategy<T>(),
    rules: METADATA_ONLY,
    warnings: NO_WARNINGS,
    columns: [NAME, column("Window", ({ window }) => window), AGE],
    selectableFields: [],
  };
}
