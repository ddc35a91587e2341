/**
 * Charges writes to the quotas of their namespace.
 *
 * QC1 An object and its quota usage are stored together at one version, or not at all. Therefore
 *     concurrent writes never exceed the quota, even through several API servers, and a failed write
 *     uses nothing.
 * QC2 In a namespace without quotas, the only cost is one lookup in memory.
 */
import { ApiError, conflict, keyOf, type KubeObject } from "@sagong/api";
import type { ResourceQuota } from "@sagong/api/gen/core-v1";
import { type KindDefinition, RESOURCE_QUOTA } from "@sagong/api/kinds";
import type { AdmissionRequest } from "../admission/admission.js";
import { chargeQuotas, mayIncreaseUsage } from "../admission/resource-quota.js";
import { withResourceVersion } from "../storage/cached-object.js";
import { objectKey, resourcePrefix } from "../storage/key-path.js";
import type { StorageChange } from "../storage/storage.js";
import { withoutResourceVersion } from "../storage/stored-form.js";
import { type CountDependencies, computeNewQuotaStatus } from "./count-pending-quota.js";

export interface QuotaChargesDependencies extends CountDependencies {
  /**
   * Lists the cached objects of a namespace. In a transaction, the list includes its earlier
   * writes.
   */
  readonly listOf: (kind: KindDefinition, namespace: string) => Promise<readonly KubeObject[]>;
  /** Whether the admission plug-in ResourceQuota is enabled. */
  readonly isOn: boolean;
}

/**
 * Stores an object together with these changes, and resolves with the object and its version.
 * Resolves with undefined if any stored version differs from the expected version.
 */
export type ChargedWrite = (beside: readonly StorageChange[]) => Promise<KubeObject | undefined>;

/** The queue of a namespace. Its writes run one after the other, so that they do not conflict with each other. */
interface NamespaceQueue {
  last: Promise<unknown>;
  /** Quotas by uid, as this queue's last write left them. The cache may not show this state yet. */
  readonly charged: Map<string | undefined, ResourceQuota>;
}

const QUOTAS = RESOURCE_QUOTA as KindDefinition; // The store does not need the type.
/**
 * Maximum attempts of a write that conflicts with other API servers. After that, the client is
 * asked to retry.
 */
const MAX_ATTEMPTS = 20;

export class QuotaCharger {
  readonly #dependencies: QuotaChargesDependencies;
  readonly #queues = new Map<string, NamespaceQueue>();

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
    const line = this.#queues.get(namespace) ?? { last: Promise.resolve(), charged: new Map() };
    this.#queues.set(namespace, line);
    const turn = line.last.then(() => this.#chargeAndWrite(request, write, line));
    const ended = turn.catch(() => {}); // The caller gets the error from `turn`.
    line.last = ended;
    try {
      return await turn;
    } finally {
      if (line.last === ended) this.#queues.delete(namespace);
    }
  }

  async #chargeAndWrite(
    request: AdmissionRequest,
    write: ChargedWrite,
    { charged }: NamespaceQueue,
  ): Promise<KubeObject | undefined> {
    const { namespace = "" } = request.object.metadata;
    let quotas: readonly ResourceQuota[] = (await this.#cachedQuotas(namespace)).map((quota) =>
      pickNewerQuota(quota, charged),
    );
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      const counted = await Promise.all(
        quotas.map((quota) => computeNewQuotaStatus(quota, request.kind, this.#dependencies)),
      );
      const charge = tryCharge(request, counted, this.#dependencies.clock.wallMs());
      if ("charged" in charge) {
        const beside = request.context.dryRun ? [] : charge.charged;
        const written = await write(beside.map(changeOf));
        if (written) cacheQuotas(charged, beside, written);
        if (written || beside.length === 0) return written;
      }
      // The cached quotas may be outdated: other writes may have changed the usage in either direction.
      const latest = await this.#readQuotas(namespace);
      if (haveSameVersions(latest, quotas)) {
        if ("refusal" in charge) throw charge.refusal;
        return undefined; // The quotas were current, so the object itself has changed.
      }
      quotas = latest;
    }
    throw conflict(QUOTAS, quotas[0]?.metadata.name ?? "");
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

function pickNewerQuota(quota: ResourceQuota, charged: NamespaceQueue["charged"]): ResourceQuota {
  const own = charged.get(quota.metadata.uid);
  return own && versionOf(own) > versionOf(quota) ? own : quota;
}

/** Caches the quotas. They get the version of the object that was written with them. */
function cacheQuotas(
  known: NamespaceQueue["charged"],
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
