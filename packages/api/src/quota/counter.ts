/**
 * Computes how much of a quota an object uses (pkg/quota/v1/evaluator). The API server needs the
 * usage before it stores an object. The quota controller needs it to count all objects. Pure.
 *
 * The counter of a kind is beside the kind (`kinds/core/pod-quota.ts`). This file selects it by name
 * and does not import the kinds' definitions, which would cost the controller manager 4 MB of memory.
 */
import { qualifiedResource } from "../api-status.ts";
import type { ScopedResourceSelectorRequirement } from "../gen/core-v1.ts";
import type { KubeObject, Resource } from "../resource.ts";
import type { ResourceList } from "../types/pod-totals.ts";
import { CLAIM_COUNTER } from "./persistent-volume-claim-quota.ts";
import { POD_COUNTER } from "./pod-quota.ts";
import { RESOURCE_CLAIM_COUNTER } from "./resource-claim-quota.ts";
import { SERVICE_COUNTER } from "./service-quota.ts";

export interface QuotaCounter<T extends KubeObject = KubeObject> {
  /** Whether this name in a quota's `hard` limits applies to objects of this kind. */
  counts(name: string): boolean;
  usageOf(object: T, nowMs: number): ResourceList;
  isInScope(scope: ScopedResourceSelectorRequirement, object: T): boolean;
  /**
   * Returns an error text if the object cannot be counted because it does not specify one of these
   * resources.
   */
  whyUncountable?(names: readonly string[], object: T): string | undefined;
  /** Whether an update can increase the usage. By default, updates never increase it. */
  mayGrow?(update: QuotaUpdate<T>): boolean;
}

export interface QuotaUpdate<T extends KubeObject = KubeObject> {
  readonly object: T;
  readonly before: T | undefined;
  readonly subresource: string | undefined;
}

type GroupResource = Pick<Resource, "group" | "resource">;

/** Quotas do not count these kinds, because they are stored differently or only temporarily. */
const UNCOUNTED = ["events", "events.events.k8s.io", "bindings", "componentstatuses"];
/**
 * Kinds that also have a plain quota name, which predates `count/…`. New kinds do not get a plain
 * name.
 */
const PLAIN_NAMES = ["configmaps", "replicationcontrollers", "resourcequotas", "secrets"];

const COUNTERS: Readonly<Record<string, QuotaCounter>> = {
  // Each counter gets only objects of its own resource.
  persistentvolumeclaims: CLAIM_COUNTER as QuotaCounter,
  pods: POD_COUNTER as QuotaCounter,
  "resourceclaims.resource.k8s.io": RESOURCE_CLAIM_COUNTER as QuotaCounter,
  services: SERVICE_COUNTER as QuotaCounter,
};

/** The counter of a kind. Undefined if quotas do not apply to it. */
export function counterOf(kind: GroupResource): QuotaCounter | undefined {
  const resource = qualifiedResource(kind);
  if (UNCOUNTED.includes(resource)) return undefined;
  return COUNTERS[resource] ?? objectCounter(resource);
}

/** Whether an update can increase the object's usage. Most kinds only count objects. */
export function mayGrow(kind: GroupResource, update: QuotaUpdate): boolean {
  return COUNTERS[qualifiedResource(kind)]?.mayGrow?.(update) ?? false;
}

function objectCounter(resource: string): QuotaCounter {
  const names = [`count/${resource}`, ...PLAIN_NAMES.filter((name) => name === resource)];
  const usage = Object.fromEntries(names.map((name) => [name, "1"]));
  return {
    counts: (name) => names.includes(name),
    usageOf: () => usage,
    isInScope: () => false,
  };
}
