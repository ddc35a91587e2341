/**
 * Deletes objects whose owners are all gone, and completes foreground and orphaning deletions. The
 * collector knows every object of every resource by UID. If an owner seems to be gone, the
 * collector asks the API server again before it deletes a dependent.
 *
 * G1 Every delete and update names the version on which the decision was based. An object that was
 *    adopted or orphaned meanwhile is checked again.
 */
import {
  apiVersionOf,
  ifFound,
  isApiError,
  keyOf,
  type KubeObject,
  type Resource,
} from "@sagong/api";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import {
  type ControllerContext,
  type EventRecorder,
  patchIfUnchanged,
  QueueController,
  type ResourcesChange,
  ServedResources,
} from "@sagong/client/controller";
import { type GraphNode, OwnerGraph } from "./owner-graph.ts";
import {
  blocksOwnerDeletion,
  FOREGROUND,
  isForegroundDeleting,
  ORPHAN,
  type OwnerState,
  planCollection,
} from "./plan.ts";

/** Number of parallel workers: default of kube-controller-manager's --concurrent-gc-syncs. */
const WORKERS = 20;

export class GarbageCollector extends QueueController {
  readonly name: string = "garbagecollector";
  readonly #events: EventRecorder;
  readonly #graph = new OwnerGraph();
  readonly #served: ServedResources;
  #resources: readonly Resource[];

  constructor(shared: ControllerContext, events: EventRecorder, resources: readonly Resource[]) {
    const context = shared.as("generic-garbage-collector");
    super(context, "garbage_collector_attempt_to_delete", WORKERS);
    this.#events = events;
    this.#resources = resources.filter(isMonitored);
    for (const resource of this.#resources) context.informer(resource);
    this.#served = new ServedResources(context, resources, (change) =>
      this.#resyncMonitors(change),
    );
  }

  start(): void {
    for (const resource of this.#resources) this.#watchResource(resource);
    this.#served.start();
  }

  override async close(): Promise<void> {
    await this.#served.close();
    await this.queue.close();
  }

  #watchResource(resource: Resource): void {
    this.context.informer(resource).onChange((now, before) => {
      if (!now) return before && this.#forget(before);
      const affected = this.#graph.set({ resource, object: now });
      if (this.#mayNeedWork(now)) this.queue.add(now.metadata.uid);
      for (const other of affected) this.queue.add(other);
    });
  }

  /** An object with living owners needs nothing. The deletion of an owner queues its dependents. */
  #mayNeedWork({ metadata }: KubeObject): boolean {
    const { namespace, ownerReferences = [], deletionTimestamp, finalizers } = metadata;
    if (deletionTimestamp !== undefined) return finalizers !== undefined;
    return ownerReferences.some(({ uid }) => {
      const owner = this.#graph.get(uid);
      return !owner || isElsewhere(owner, namespace) || isForegroundDeleting(owner.object);
    });
  }

  #forget(object: KubeObject): void {
    for (const other of this.#graph.delete(object)) this.queue.add(other);
  }

  /**
   * Follows changes to the set of served resources. Dependents of custom objects are collected even
   * if the definition is deleted before the informer reports that the objects are gone.
   */
  async #resyncMonitors({ added, removed }: ResourcesChange): Promise<void> {
    const others = this.#resources.filter((one) => !removed.includes(one));
    this.#resources = [...others, ...added.filter(isMonitored)];
    for (const resource of added.filter(isMonitored)) this.#watchResource(resource);
    for (const resource of removed.filter(isMonitored)) {
      const left = this.context.informer(resource).list();
      await this.context.closeInformers(resource);
      for (const object of left) this.#forget(object);
    }
  }

  protected async reconcile(uid: string): Promise<void> {
    const known = this.#graph.get(uid);
    if (!known) return;
    const { deletionTimestamp, finalizers = [] } = known.object.metadata;
    try {
      if (deletionTimestamp === undefined) await this.#collect(known);
      else if (finalizers.includes(FOREGROUND)) await this.#deleteDependents(known);
      else if (finalizers.includes(ORPHAN)) await this.#orphanDependents(known);
    } catch (error) {
      // The object is gone or has changed since the decision. The informer reports this, and the
      // object is checked again.
      if (!isApiError(error, "NotFound", "Conflict")) throw error;
    }
  }

  /**
   * Deletes an object whose owners are all gone. If only some are gone, removes the references to
   * them.
   */
  async #collect(known: GraphNode): Promise<void> {
    const { resource, object } = known;
    const states = new Map<OwnerReference, OwnerState>();
    for (const owner of object.metadata.ownerReferences ?? []) {
      states.set(owner, await this.#stateOf(owner, known));
    }
    const { uid, resourceVersion } = object.metadata;
    const dependents = (): readonly KubeObject[] =>
      this.#graph.dependentsOf(uid).map((one) => one.object);
    const stateOf = (owner: OwnerReference): OwnerState => states.get(owner) ?? "solid";
    const action = planCollection({ object, stateOf, dependents });
    switch (action.kind) {
      case "keep":
        return;
      case "set-owners":
        return this.#setOwners(known, action.owners);
      case "delete":
        // The informer reports the new version, which is then deleted.
        if (action.unblocked && blocksAnyOwner(known))
          return this.#setOwners(known, action.unblocked);
        await this.context.client.delete(resource, keyOf(object), {
          propagationPolicy: action.policy,
          preconditions: { uid, resourceVersion },
        });
        return;
    }
  }

  async #stateOf(owner: OwnerReference, dependent: GraphNode): Promise<OwnerState> {
    const { namespace } = dependent.object.metadata;
    const known = this.#graph.get(owner.uid);
    if (known) {
      if (isElsewhere(known, namespace)) {
        this.#recordInvalidOwner(owner, dependent);
        return namespace === undefined ? "solid" : "dangling";
      }
      return isForegroundDeleting(known.object) ? "waiting" : "solid";
    }
    // The reference and the informer may use different versions of the API group.
    const group = owner.apiVersion.includes("/") ? owner.apiVersion.split("/")[0] : "";
    const resource = this.#resources.find((one) => one.kind === owner.kind && one.group === group);
    // The kind is not served, or the owner is namespaced and the dependent is not. The owner's
    // state is unknown, so the dependent is kept.
    if (!resource || (resource.namespaced && namespace === undefined)) return "solid";
    const key = resource.namespaced ? { namespace, name: owner.name } : { name: owner.name };
    const there = await ifFound(this.context.client.get(resource, key));
    if (!there || there.metadata.uid !== owner.uid) return "dangling";
    return isForegroundDeleting(there) ? "waiting" : "solid";
  }

  /** Records why the dependent is deleted: its owner is in another namespace. */
  #recordInvalidOwner(owner: OwnerReference, { resource, object }: GraphNode): void {
    const { namespace = "", name, uid } = object.metadata;
    const about = { apiVersion: apiVersionOf(resource), kind: resource.kind, namespace, name, uid };
    const named = `[${owner.apiVersion}/${owner.kind}, namespace: ${namespace}, name: ${owner.name}, uid: ${owner.uid}]`;
    const message = `ownerRef ${named} does not exist in namespace ${JSON.stringify(namespace)}`;
    this.#events.record({ about, type: "Warning", reason: "OwnerRefInvalidNamespace", message });
  }

  async #deleteDependents({ resource, object }: GraphNode): Promise<void> {
    const { uid } = object.metadata;
    const waiting = this.#graph.dependentsOf(uid);
    this.queue.throttle(uid, waiting.length);
    for (const dependent of waiting) this.queue.add(dependent.object.metadata.uid);
    if (waiting.some((dependent) => blocksOwnerDeletion(dependent.object, uid))) return;
    await this.#dropFinalizer({ resource, object }, FOREGROUND);
  }

  async #orphanDependents(known: GraphNode): Promise<void> {
    const { uid } = known.object.metadata;
    for (const dependent of this.#graph.dependentsOf(uid)) {
      const owners = dependent.object.metadata.ownerReferences ?? [];
      // A Conflict must be retried.
      await ifFound(
        this.#setOwners(
          dependent,
          owners.filter((owner) => owner.uid !== uid),
        ),
      );
    }
    await this.#dropFinalizer(known, ORPHAN);
  }

  async #setOwners(
    { resource, object }: GraphNode,
    owners: readonly OwnerReference[],
  ): Promise<void> {
    const metadata = { ownerReferences: owners };
    await patchIfUnchanged(this.context.client, resource, object, { metadata });
  }

  async #dropFinalizer({ resource, object }: GraphNode, finalizer: string): Promise<void> {
    const { finalizers = [] } = object.metadata;
    const kept = finalizers.filter((one) => one !== finalizer);
    await patchIfUnchanged(this.context.client, resource, object, {
      metadata: { finalizers: kept },
    });
  }
}

/**
 * Whether the collector follows the resource. Events are excluded: they have no owners or
 * dependents, and there are many of them.
 */
function isMonitored({ resource }: Resource): boolean {
  return resource !== "events";
}

/** A namespaced owner can only own objects in its own namespace. */
function isElsewhere({ resource, object }: GraphNode, namespace: string | undefined): boolean {
  return resource.namespaced && object.metadata.namespace !== namespace;
}

function blocksAnyOwner({ object }: GraphNode): boolean {
  return (object.metadata.ownerReferences ?? []).some(
    ({ blockOwnerDeletion }) => blockOwnerDeletion === true,
  );
}
