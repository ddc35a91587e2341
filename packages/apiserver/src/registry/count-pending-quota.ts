/**
 * Counts the usage of a quota that a transaction has created or changed. The quota controller
 * cannot see this quota yet, but the transaction's later writes must be charged to it.
 */
import { qualifiedResource, type ResourceCatalogue } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ResourceQuota } from "@sagong/api/gen/core-v1";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import { type CountedObjects, counterOf, quotaStatus } from "@sagong/api/quota";
import type { Clock } from "@sagong/base";
import { resourcePrefix } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import { PENDING_VERSION } from "../storage/transaction-storage.ts";

export interface CountDependencies {
  readonly catalogue: ResourceCatalogue;
  readonly storageOf: (kind: KindDefinition) => Storage;
  readonly clock: Clock;
}

/**
 * Returns the quota with its computed status. Only quotas that the transaction has changed and that
 * limit `written` are counted. Other quotas are returned unchanged.
 */
export async function computeNewQuotaStatus(
  quota: ResourceQuota,
  written: KindDefinition,
  { catalogue, storageOf, clock }: CountDependencies,
): Promise<ResourceQuota> {
  const { metadata, spec, status } = quota;
  if (metadata.resourceVersion !== String(PENDING_VERSION)) return quota;
  if (equalTrees(spec?.hard ?? {}, status?.hard ?? {})) return quota;
  const names = [...Object.keys(spec?.hard ?? {}), ...Object.keys(status?.hard ?? {})];
  if (!names.some((name) => counterOf(written)?.counts(name))) return quota;
  // A resource may be served in several versions.
  const kinds = new Map(catalogue.all.map((kind) => [qualifiedResource(kind), kind]));
  const counted: CountedObjects[] = [];
  for (const kind of kinds.values()) {
    const counter = counterOf(kind);
    if (isReview(kind) || !kind.namespaced || !counter) continue;
    if (!names.some((name) => counter.counts(name))) continue;
    const { items } = await storageOf(kind).list(resourcePrefix(kind, metadata.namespace));
    counted.push({ counter, objects: items.map(({ object }) => object) });
  }
  return { ...quota, status: quotaStatus(quota, counted, clock.wallMs()) };
}
