/**
 * Reads metrics from add-on servers behind an APIService: custom.metrics.k8s.io for metrics of pods
 * and other objects, external.metrics.k8s.io for all other metrics (k8s.io/metrics, pkg/client).
 */
import { isApiError, type KubeObject, notServedError, type Resource } from "@sagong/api";
import type { MetricIdentifier, MetricSpec } from "@sagong/api/gen/autoscaling-v2";
import { toMilliUnits } from "@sagong/api/meta";
import { selectorText } from "@sagong/api/selectors";
import { errorText } from "@sagong/base";
import type { ListOptions, ObjectClient } from "@sagong/client";
import type { Failure } from "./pod-groups.ts";

/**
 * Result of a query, with values in thousandths. Object and external metrics have one value, or
 * several that are added up.
 */
export type ExternalReading =
  | Failure
  | { readonly values: readonly { readonly name: string; readonly milli: number }[] };

interface MetricValue extends KubeObject {
  readonly describedObject?: { readonly name?: string };
  readonly value: string;
}

const CUSTOM = "custom.metrics.k8s.io";
const VERSIONS = ["v1beta2", "v1beta1"] as const;
const EXTERNAL = { group: "external.metrics.k8s.io", version: "v1beta1" } as const;
const UNREGISTERED = `no custom metrics API (${CUSTOM}) registered`;

export interface MetricScope {
  readonly namespace: string;
  /** Selector for the pods of the autoscaler's target. */
  readonly labelSelector: string;
}

export class ExternalMetrics {
  readonly #client: ObjectClient;
  /** Plural resource names by kind and group. They do not change while a server runs. */
  readonly #resources = new Map<string, string>();

  constructor(client: ObjectClient) {
    this.#client = client;
  }

  /** Reads a metric. Returns undefined if the metric does not come from an add-on server. */
  async read(
    { type, pods, object, external }: MetricSpec,
    { namespace, labelSelector }: MetricScope,
  ): Promise<ExternalReading | undefined> {
    if (type === "Pods" && pods) {
      const options = { namespace, labelSelector, below: `*/${pods.metric.name}` };
      return this.#readCustomMetric("pods", { ...options, ...metricSelectorOption(pods.metric) });
    }
    if (type === "Object" && object) {
      const { kind, apiVersion = "v1", name } = object.describedObject;
      const group = apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
      const metric = object.metric.name;
      const options = metricSelectorOption(object.metric);
      if (kind === "Namespace" && group === "")
        return this.#readCustomMetric("metrics", { ...options, namespace, below: metric });
      const resource = await this.#resourceOf(kind, group);
      if (resource === undefined)
        return fetchFailure("custom", `no matches for kind "${kind}" in version "${apiVersion}"`);
      return this.#readCustomMetric(resource, {
        ...options,
        namespace,
        below: `${name}/${metric}`,
      });
    }
    if (type !== "External" || !external) return undefined;
    const { name, selector } = external.metric;
    const resource = resourceIn(EXTERNAL, name, "ExternalMetricValue");
    try {
      return await this.#list(resource, { namespace, labelSelector: selectorText(selector ?? {}) });
    } catch (error) {
      if (!isApiError(error)) throw error;
      const isUnserved = errorText(error) === errorText(notServedError());
      const which = isUnserved ? ` (get ${name}.${EXTERNAL.group})` : "";
      return fetchFailure("external", errorText(error) + which);
    }
  }

  async #readCustomMetric(resource: string, options: ListOptions): Promise<ExternalReading> {
    for (const version of VERSIONS) {
      try {
        const place = { group: CUSTOM, version };
        return await this.#list(resourceIn(place, resource, "MetricValue"), options);
      } catch (error) {
        if (!isApiError(error)) throw error;
        // The server may support only the other version.
        if (errorText(error) !== errorText(notServedError()))
          return fetchFailure("custom", errorText(error));
      }
    }
    return fetchFailure("custom", UNREGISTERED);
  }

  async #list(resource: Resource<MetricValue>, options: ListOptions): Promise<ExternalReading> {
    const { items } = await this.#client.list(resource, options);
    if (items.length === 0) return { failure: "no metrics returned" };
    return {
      values: items.map(({ describedObject, value }) => ({
        name: describedObject?.name ?? "",
        milli: toMilliUnits(value),
      })),
    };
  }

  async #resourceOf(kind: string, group: string): Promise<string | undefined> {
    const key = `${kind}.${group}`;
    if (!this.#resources.has(key)) {
      for (const one of await this.#client.resources()) {
        const name = one.group === "" ? one.resource : `${one.resource}.${one.group}`;
        this.#resources.set(`${one.kind}.${one.group}`, name);
      }
    }
    return this.#resources.get(key);
  }
}

function resourceIn(
  { group, version }: { readonly group: string; readonly version: string },
  resource: string,
  kind: string,
): Resource<MetricValue> {
  return { group, version, resource, kind, namespaced: true };
}

function metricSelectorOption({
  selector,
}: MetricIdentifier): Pick<ListOptions, "metricLabelSelector"> {
  return selector ? { metricLabelSelector: selectorText(selector) } : {};
}

function fetchFailure(which: "custom" | "external", why: string): Failure {
  return { failure: `unable to fetch metrics from ${which} metrics API: ${why}` };
}
