/**
 * Lists that admission sees during a transaction: the cached objects plus the transaction's earlier
 * writes.
 */
import { keyOf, type KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { withResourceVersion } from "../storage/cached-object.ts";
import { objectKey, resourcePrefix } from "../storage/key-path.ts";
import { PENDING_VERSION, type TransactionStorage } from "../storage/transaction-storage.ts";

interface MergedList {
  readonly cached: readonly KubeObject[];
  readonly pending: readonly (KubeObject | undefined)[];
  readonly items: readonly KubeObject[];
}

/**
 * A transaction does not call the webhooks that it creates. The same transaction usually creates
 * the webhooks' servers, which cannot answer yet.
 */
const NOT_YET: ReadonlySet<string> = new Set([
  "mutatingwebhookconfigurations",
  "validatingwebhookconfigurations",
]);

export class PendingLists {
  readonly #storage: Pick<TransactionStorage, "pendingBelow">;
  /**
   * Merged lists by prefix. An unchanged list keeps its array, because admission caches compiled
   * rules per array.
   */
  readonly #merged = new Map<string, MergedList>();

  constructor(storage: Pick<TransactionStorage, "pendingBelow">) {
    this.#storage = storage;
  }

  merge(
    cached: readonly KubeObject[],
    kind: KindDefinition,
    namespace?: string,
  ): readonly KubeObject[] {
    const prefix = resourcePrefix(kind, namespace);
    const changes = this.#storage.pendingBelow(prefix);
    if (changes.size === 0 || NOT_YET.has(kind.resource)) return cached;
    const pending = [...changes.values()];
    const known = this.#merged.get(prefix);
    const isSame = known?.cached === cached && known.pending.length === pending.length;
    if (isSame && pending.every((object, at) => object === known.pending[at])) return known.items;
    const items = [
      ...cached.filter((object) => !changes.has(objectKey(kind, keyOf(object)))),
      ...pending.flatMap((object) =>
        object ? withResourceVersion({ object, version: PENDING_VERSION }).object : [],
      ),
    ];
    this.#merged.set(prefix, { cached, pending, items });
    return items;
  }
}
