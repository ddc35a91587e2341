/**
 * Charges writes to the quotas of their namespace.
 *
 * QC1 An object and its quota usage are stored together at one version, or not at all. Therefore
 *     concurrent writes never exceed the quota, even through several API servers, and a failed write
 *     uses nothing.
 * QC2 In a namespace without quotas, the only cost is one lookup in memory.
 */
import { ApiError, keyOf, type KubeObject } from "@sagong/api";
import type { ResourceQuota } from "@sagong/api/gen/core-v1";
import { type KindDefinition, RESOURCE_QUOTA } from "@sagong/api/kinds";
import type { AdmissionRequest } from "../admission/admission.ts";
import { chargeQuotas, mayIncreaseUsage } from "../admission/resource-quota.ts";
import { withResourceVersion } from "../storage/cached-object.ts";
import { objectKey, resourcePrefix } from "../storage/key-path.ts";
import type { StorageChange } from "../storage/storage.ts";
import { withoutResourceVersion } from "../storage/stored-form.ts";
import { type CountDependencies, computeNewQuotaStatus } from "./count-pending-quota.ts";
import type { WriteQueues } from "./write-queues.ts";

export interface QuotaChargesDependencies extends CountDependencies {
  /**
   * Lists the cached objects of a namespace. In a transaction, the list includes its earlier
   * writes.
   */
  readonly listOf: (kind: KindDefinition, namespace: string) => Promise<readonly KubeObject[]>;
  /** Whether the admission plug-in ResourceQuota is enabled. */
  readonly isOn: boolean;
  readonly queues: WriteQueues;
}

/**
 * Stores an object together with these changes, and resolves with the object and its version.
 * Resolves with undefined if any stored version differs from the expected version.
 */
export type ChargedWrite = (beside: readonly StorageChange[]) => Promise<KubeObject | undefined>;

/** Quotas by uid, as this server last wrote or read them. The cache may not show this state yet. */
type RecentQuotas = Map<string | undefined, ResourceQuota>;

const QUOTAS = RESOURCE_QUOTA as KindDefinition; // The store does not need the type.

export class QuotaCharger {
  readonly #dependencies: QuotaChargesDependencies;
  /** One entry for each namespace with writes in its queue. */
  readonly #recent = new Map<string, RecentQuotas>();

  constructor(dependencies: QuotaChargesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Resolves with the result of `write`. Rejects if a quota would be exceeded. */
  async write(request: AdmissionRequest, write: ChargedWrite): Promise<KubeObject | undefined> {
    const { namespace } = request.object.metadata;
    const isCharged = this.#dependencies.isOn && request.kind.namespaced;
    if (!isCharged || namespace === undefined) return write([]);
    if (!mayIncreaseUsage(request) || (await this.#cachedQuotas(namespace)).length === 0)
      return write([]);
    const { queues } = this.#dependencies;
    const key = resourcePrefix(QUOTAS, namespace);
    const recent = this.#recent.getOrInsertComputed(key, () => new Map());
    let latest: readonly ResourceQuota[] | undefined;
    const attempt = async (): Promise<
      { readonly written?: KubeObject | undefined } | undefined
    > => {
      const known = latest ?? (await this.#cachedQuotas(namespace));
      const quotas = known.map((quota) => pickNewerQuota(quota, recent));
      const counted = await Promise.all(
        quotas.map((quota) => computeNewQuotaStatus(quota, request.kind, this.#dependencies)),
      );
      const charge = tryCharge(request, counted, this.#dependencies.clock.wallMs());
      if ("charged" in charge) {
        const beside = request.context.dryRun ? [] : charge.charged;
        const written = await write(beside.map(changeOf));
        if (written) cacheQuotas(recent, beside, written);
        if (written || beside.length === 0) return { written };
      }
      // The cached quotas may be outdated: other writes may have changed the usage in either direction.
      latest = await this.#readQuotas(namespace);
      for (const quota of latest) recent.set(quota.metadata.uid, quota);
      if (!haveSameVersions(latest, quotas)) return undefined;
      if ("refusal" in charge) throw charge.refusal;
      return { written: undefined }; // The quotas were current, so the object itself has changed.
    };
    try {
      return (await queues.run(key, request.context.lifetime, attempt)).written;
    } finally {
      if (!queues.has(key)) this.#recent.delete(key);
    }
  }

  #cachedQuotas(namespace: string): Promise<readonly ResourceQuota[]> {
    return this.#dependencies.listOf(QUOTAS, namespace);
  }

  async #readQuotas(namespace: string): Promise<readonly ResourceQuota[]> {
    const storage = this.#dependencies.storageOf(QUOTAS);
    const { items } = await storage.list(resourcePrefix(QUOTAS, namespace));
    return items.map((item) => withResourceVersion(item).object as ResourceQuota); // The storage contains this kind.
  }
}

type Charge = { readonly charged: readonly ResourceQuota[] } | { readonly refusal: Error };

function tryCharge(
  request: AdmissionRequest,
  quotas: readonly ResourceQuota[],
  nowMs: number,
): Charge {
  try {
    return { charged: chargeQuotas(request, quotas, nowMs) };
  } catch (error) {
    if (error instanceof ApiError) return { refusal: error };
    throw error;
  }
}

function pickNewerQuota(quota: ResourceQuota, recent: RecentQuotas): ResourceQuota {
  const own = recent.get(quota.metadata.uid);
  return own && versionOf(own) > versionOf(quota) ? own : quota;
}

/** Caches the quotas. They get the version of the object that was written with them. */
function cacheQuotas(
  known: RecentQuotas,
  quotas: readonly ResourceQuota[],
  { metadata: { resourceVersion } }: KubeObject,
): void {
  for (const quota of quotas) {
    const metadata = { ...quota.metadata, resourceVersion };
    known.set(metadata.uid, { ...quota, metadata });
  }
}

function changeOf(quota: ResourceQuota): StorageChange {
  return {
    key: objectKey(QUOTAS, keyOf(quota)),
    object: withoutResourceVersion(quota),
    expected: versionOf(quota),
  };
}

function haveSameVersions(a: readonly ResourceQuota[], b: readonly ResourceQuota[]): boolean {
  const versions = (quotas: readonly ResourceQuota[]): string =>
    quotas.map(({ metadata }) => `${metadata.uid}@${metadata.resourceVersion}`).join();
  return versions(a) === versions(b);
}

function versionOf({ metadata }: ResourceQuota): number {
  return Number(metadata.resourceVersion);
}
