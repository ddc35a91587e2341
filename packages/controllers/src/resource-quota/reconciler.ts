/**
 * Counts how much of a quota the objects in its namespace use. The API server adds new objects when
 * they are created (`registry/quota-charges.ts`). This controller finds objects that were deleted
 * or shrank.
 *
 * RQ1 A count is based on a state that is at least as new as the quota to which it is written. Together
 *     with the server's rule QC1, a quota never shows less than is used.
 */
import {
  isApiError,
  keyOf,
  keyText,
  type KubeObject,
  qualifiedResource,
  type Resource,
  RESOURCE_QUOTAS,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ResourceQuota } from "@sagong/api/gen/core-v1";
import { counterOf, quotaAppliesTo, type QuotaCounter } from "@sagong/api/quota";
import type { ResourceList } from "@sagong/api/types";
import {
  BY_NAMESPACE,
  type ControllerContext,
  QueueController,
  writeStatus,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { type CountedObjects, planQuota } from "./plan.ts";

/** Default of kube-controller-manager's --resource-quota-sync-period. */
const RESYNC_MS = 300_000;
/**
 * Delay before new objects are counted again. The API server has already counted them; this only
 * finds objects that it missed.
 */
const RECHECK_MS = 1_000;

/**
 * Retry delay after a conflicting write to the quota. As long as requests still change the quota,
 * it has room left.
 */
const RETRY_MS = 100;

interface CountedKind {
  readonly resource: Resource;
  readonly counter: QuotaCounter;
}

export class ResourceQuotaController extends QueueController {
  readonly name: string = "resourcequota";
  readonly #quotas;
  #kinds: readonly CountedKind[] = [];
  /** Informers by resource. Each is started when the first quota counts its resource. */
  readonly #informers = new Map<string, Informer<KubeObject>>();

  constructor(shared: ControllerContext) {
    const context = shared.as("resourcequota-controller");
    super(context, "resourcequota_primary");
    this.#quotas = context.informer(RESOURCE_QUOTAS);
  }

  start(): void {
    this.#quotas.onChange((now, before) => {
      // A status change made by the API server needs no recount.
      const isNews = !before || !equalTrees(now?.spec?.hard, now?.status?.hard);
      if (now && isNews) this.queue.add(keyText(keyOf(now)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const quota = this.#quotas.get(key);
    if (!quota) return;
    const { client, clock } = this.context;
    const kinds = await this.#kindsIn(quota);
    const counted = await Promise.all(kinds.map((kind) => this.#count(kind, quota)));
    const wanted = planQuota(quota, counted, clock.wallMs());
    try {
      await writeStatus(client, RESOURCE_QUOTAS, { object: quota, wanted, onlyThisVersion: true });
      this.queue.addAfter(key, RESYNC_MS);
    } catch (error) {
      if (!isApiError(error, "Conflict")) throw error;
      this.queue.addAfter(key, RETRY_MS);
    }
  }

  async #kindsIn({ spec }: ResourceQuota): Promise<readonly CountedKind[]> {
    const names = Object.keys(spec?.hard ?? {});
    const isKnown = (name: string): boolean =>
      this.#kinds.some(({ counter }) => counter.counts(name));
    if (!names.every(isKnown)) {
      // New resources may have been added since the last call.
      const resources = await this.context.client.resources();
      this.#kinds = resources.flatMap((resource) => {
        const counter = resource.namespaced ? counterOf(resource) : undefined;
        return counter ? { resource, counter } : [];
      });
    }
    return this.#kinds.filter(({ counter }) => names.some((name) => counter.counts(name)));
  }

  async #count(kind: CountedKind, quota: ResourceQuota): Promise<CountedObjects> {
    const { resource, counter } = kind;
    const { namespace = "", resourceVersion } = quota.metadata;
    const informer = this.#watchKind(kind);
    // The first list never comes if the resource was removed, so the work must not wait for it.
    if (!informer.hasSynced) this.queue.addAfter(keyText(keyOf(quota)), RECHECK_MS);
    else if (Number(informer.version) >= Number(resourceVersion))
      return { counter, objects: informer.index(BY_NAMESPACE).get(namespace) };
    try {
      const { items } = await this.context.client.list(resource, { namespace, resourceVersion });
      return { counter, objects: items };
    } catch (error) {
      if (isApiError(error, "NotFound")) this.#kinds = []; // The retry asks for the resources again.
      throw error;
    }
  }

  #watchKind(kind: CountedKind): Informer<KubeObject> {
    const name = qualifiedResource(kind.resource);
    // The informer is a new one if the resource was removed and added again.
    const informer = this.context.informer(kind.resource);
    if (this.#informers.get(name) === informer) return informer;
    this.#informers.set(name, informer);
    informer.onChange((now, before) => this.#recount(kind, now, before));
    return informer;
  }

  #recount({ counter }: CountedKind, now?: KubeObject, before?: KubeObject): void {
    const { namespace = "" } = (now ?? before)?.metadata ?? {};
    for (const quota of this.#quotas.index(BY_NAMESPACE).get(namespace)) {
      const taken = [now, before].map((object) => object && this.#usageOf(quota, counter, object));
      if (equalTrees(taken[0], taken[1])) continue;
      const key = keyText(keyOf(quota));
      if (before) this.queue.add(key);
      else this.queue.addAfter(key, RECHECK_MS);
    }
  }

  #usageOf(quota: ResourceQuota, counter: QuotaCounter, object: KubeObject): ResourceList {
    if (!quotaAppliesTo(quota, counter, object)) return {};
    return counter.usageOf(object, this.context.clock.wallMs());
  }
}
