/**
 * The objects of the kinds in `watches`. Remembers what the last run for each of the controller's
 * objects has read or listed, and asks for another run when that changes.
 *
 * WO1 A run's interest is recorded before it reads, so no later change is missed.
 */
import { keyOf, keyText, type KubeObject, type ObjectKey, type Resource } from "@sagong/api";
import type { LabelMatcher } from "@sagong/api/selectors";
import type { ControllerContext } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { labelSelection } from "./label-selection.ts";
import { resourceOf } from "./owned-kinds.ts";
import type { Watch } from "./watch.ts";

export interface WatchedObjectsOptions {
  /** The controller's kind. */
  readonly owner: Resource;
  readonly watches: readonly Watch[];
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
}

interface WatchedResource {
  readonly resource: Resource;
  readonly informer: Informer<KubeObject>;
  readonly watch: Watch;
}

export class WatchedObjects {
  readonly #options: WatchedObjectsOptions;
  readonly #resources: readonly WatchedResource[];
  /** For each topic: the keys of the interested objects, with the labels that they asked for. */
  readonly #interests = new Map<string, Map<string, LabelMatcher[]>>();
  /** The topics of each interested object, by its key. */
  readonly #topics = new Map<string, Set<string>>();

  constructor(options: WatchedObjectsOptions, context: ControllerContext) {
    this.#options = options;
    this.#resources = options.watches.map((watch) => {
      const resource = resourceOf(watch.watched);
      const namespace = resource.namespaced ? options.namespace : undefined;
      const labelSelector = labelSelection("watch()", watch.labelSelector).text || undefined;
      const informer = context.informer(resource, { namespace, labelSelector });
      return { resource, informer, watch };
    });
  }

  /** Calls `changed` with the key of each object that needs another run. */
  start(changed: (ownerKey: string) => void): void {
    for (const watched of this.#resources) {
      watched.informer.onChange((now, before) => {
        // An informer that lists again also reports unchanged objects.
        if (now?.metadata.resourceVersion === before?.metadata.resourceVersion) return;
        const versions = [before, now].filter((one) => one !== undefined);
        for (const object of versions) this.#interestedIn(watched, object).forEach(changed);
        for (const object of versions) this.#mappedFrom(watched, object).forEach(changed);
      });
    }
  }

  /** Resources whose objects have not been listed yet. */
  unsynced(): readonly Resource[] {
    return this.#resources.filter((one) => !one.informer.hasSynced).map((one) => one.resource);
  }

  /** Forgets what the last run for an object has read. */
  forget(ownerKey: string): void {
    for (const topic of this.#topics.get(ownerKey) ?? []) {
      const interested = this.#interests.get(topic);
      interested?.delete(ownerKey);
      if (interested?.size === 0) this.#interests.delete(topic);
    }
    this.#topics.delete(ownerKey);
  }

  /** Records that a run reads one object. Has no effect if the resource is not watched. */
  recordRead(ownerKey: string, resource: Resource, key: ObjectKey): void {
    if (this.#find(resource).length === 0) return;
    this.#record(ownerKey, topicOf(resource, key), () => true);
  }

  /** Returns the cached objects, sorted by namespace and name, and records the run's interest. */
  list(
    ownerKey: string,
    resource: Resource,
    selection: { readonly namespace: string | undefined; readonly matches: LabelMatcher },
  ): readonly KubeObject[] {
    const { namespace, matches } = selection;
    const { kind } = resource;
    const watched = this.#find(resource);
    if (watched.length === 0) {
      throw new Error(`list(): the controller does not watch ${kind}: add "${kind}" to watches`);
    }
    const { namespace: only } = this.#options;
    if (only !== undefined && namespace !== undefined && namespace !== only) {
      throw new Error(
        `list(): namespace: "${namespace}": expected ${only}, where the controller runs`,
      );
    }
    this.#record(ownerKey, topicOf(resource, { namespace }), matches);
    const found = watched
      .flatMap(({ informer }) => informer.list())
      .filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace)
      .filter(({ metadata }) => matches(metadata.labels))
      .map((object) => [keyText(keyOf(object)), object] as const);
    return [...new Map(found)].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
  }

  #find({ group, resource }: Resource): readonly WatchedResource[] {
    return this.#resources.filter(
      (one) => one.resource.group === group && one.resource.resource === resource,
    );
  }

  #record(ownerKey: string, topic: string, matches: LabelMatcher): void {
    const interested = this.#interests.getOrInsertComputed(topic, () => new Map());
    interested.set(ownerKey, [...(interested.get(ownerKey) ?? []), matches]);
    this.#topics.getOrInsertComputed(ownerKey, () => new Set()).add(topic);
  }

  #interestedIn({ resource }: WatchedResource, object: KubeObject): readonly string[] {
    const { namespace, labels } = object.metadata;
    return [keyOf(object), { namespace }, {}]
      .flatMap((place) => [...(this.#interests.get(topicOf(resource, place)) ?? [])])
      .filter(([, matchers]) => matchers.some((matches) => matches(labels)))
      .map(([ownerKey]) => ownerKey);
  }

  #mappedFrom({ watch }: WatchedResource, object: KubeObject): readonly string[] {
    const { namespaced, kind } = this.#options.owner;
    const names = [watch.map?.(object) ?? []].flat();
    return names.map(({ name, namespace = object.metadata.namespace }) => {
      if (!namespaced) return name;
      if (namespace !== undefined) return keyText({ namespace, name });
      throw new TypeError(`watch(): map: ${kind} ${name}: expected a namespace`);
    });
  }
}

/** Names one object, all objects in a namespace, or all objects of a resource. */
function topicOf(
  { group, resource }: Resource,
  { namespace = "", name = "" }: { namespace?: string | undefined; name?: string | undefined },
): string {
  return `${group}/${resource}/${namespace}/${name}`;
}
