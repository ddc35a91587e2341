/**
 * Cached lists of whole resources, for the few resources that every write is checked against. A
 * list keeps its identity until an object changes, so derived data such as compiled rules can be
 * cached per list.
 */
import type { KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import type { WatchCache } from "../storage/watch-cache.ts";

interface CachedList {
  readonly cache: WatchCache;
  readonly lastChange: number;
  readonly items: readonly KubeObject[];
}

export class CachedLists {
  readonly #cacheOf: (kind: KindDefinition) => WatchCache;
  readonly #lists = new WeakMap<KindDefinition, CachedList>();

  constructor(cacheOf: (kind: KindDefinition) => WatchCache) {
    this.#cacheOf = cacheOf;
  }

  /** Returns all objects in the stored form. Returns a promise only if the resource has not been loaded yet. */
  of(kind: KindDefinition): readonly KubeObject[] | Promise<readonly KubeObject[]> {
    const cache = this.#cacheOf(kind);
    const known = this.#lists.get(kind);
    if (known?.cache === cache && known.lastChange === cache.lastChange) return known.items;
    const now = cache.listAsOf(cache.version);
    if (!now) return cache.list().then(() => this.of(kind));
    const items = now.items.map(({ object }) => object);
    this.#lists.set(kind, { cache, lastChange: cache.lastChange, items });
    return items;
  }
}
