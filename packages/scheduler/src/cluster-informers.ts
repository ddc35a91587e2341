/**
 * Informers for all objects that scheduling decisions depend on. Also updates the cache with the
 * changes that do not pass through the queue.
 */
import {
  CSI_DRIVERS,
  CSI_NODES,
  keyText,
  type KubeObject,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  type Resource,
  SERVICES,
  STORAGE_CLASSES,
  type Stored,
  VOLUME_ATTACHMENTS,
} from "@sagong/api";
import type {
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Service,
} from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import type {
  CSIDriver,
  CSINode,
  StorageClass,
  VolumeAttachment,
} from "@sagong/api/gen/storage-v1";
import type { ControllerContext } from "@sagong/client/controller";
import type { IndexDefinition, Informer } from "@sagong/client/informer";
import { AllocatedDevices } from "./allocated-devices.ts";
import type { ClusterCache } from "./framework/cluster-cache.ts";
import type { StorageView } from "./framework/cluster-view.ts";

/** Finished pods use no resources of their node. kube-scheduler has the same selector. */
const PODS_NOT_ENDED = "status.phase!=Succeeded,status.phase!=Failed";

const BY_ATTACHED_NODE: IndexDefinition<VolumeAttachment> = {
  keysOf: ({ spec }) => [spec.nodeName],
};

type Selector = LabelSelector | undefined;

/**
 * Controller kinds whose pods are spread by default (kube-scheduler's DefaultSelector). Each kind
 * has a function that reads its selector.
 */
const SELECTORS: ReadonlyMap<string, (selector: unknown) => Selector> = new Map([
  ["apps/replicasets", (selector) => selector as Selector], // The schema guarantees this type.
  ["apps/statefulsets", (selector) => selector as Selector], // The schema guarantees this type.
  ["/replicationcontrollers", (selector) => ({ matchLabels: selector as EqualitySelector })], // A map of labels.
]);
type EqualitySelector = Readonly<Record<string, string>>;

interface PodController extends KubeObject {
  readonly spec?: { readonly selector?: unknown };
}

interface FollowedResource {
  readonly resource: Resource;
  readonly informer: Informer<PodController>;
  readonly read: (selector: unknown) => Selector;
}

export class ClusterInformers {
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly #namespaces: Informer<Namespace>;
  readonly #services: Informer<Service>;
  readonly #controllers: readonly FollowedResource[];
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #classes: Informer<StorageClass>;
  readonly #drivers: Informer<CSIDriver>;
  readonly #csiNodes: Informer<CSINode>;
  readonly #attachments: Informer<VolumeAttachment>;
  readonly #budgets: Informer<PodDisruptionBudget>;
  readonly devices: AllocatedDevices;
  readonly storage: StorageView = {
    claim: (namespace, name) => this.#claims.get(keyText({ namespace, name })),
    volume: (name) => this.#volumes.get(name),
    volumes: () => this.#volumes.list(),
    storageClass: (name) => this.#classes.get(name ?? ""),
    csiDriver: (name) => this.#drivers.get(name),
    csiNode: (nodeName) => this.#csiNodes.get(nodeName),
    attachments: (nodeName) => this.#volumesAttachedTo(nodeName),
  };

  /**
   * `served` lists the resources that the API server serves. Controllers of other kinds cannot have
   * pods.
   */
  constructor(context: ControllerContext, served: readonly Resource[]) {
    this.pods = context.informer(PODS, { fieldSelector: PODS_NOT_ENDED });
    this.nodes = context.informer(NODES);
    this.#namespaces = context.informer(NAMESPACES);
    this.#services = context.informer(SERVICES);
    this.#claims = context.informer(PERSISTENT_VOLUME_CLAIMS);
    this.#volumes = context.informer(PERSISTENT_VOLUMES);
    this.#classes = context.informer(STORAGE_CLASSES);
    this.#drivers = context.informer(CSI_DRIVERS);
    this.#csiNodes = context.informer(CSI_NODES);
    this.#attachments = context.informer(VOLUME_ATTACHMENTS);
    this.#budgets = context.informer(POD_DISRUPTION_BUDGETS);
    this.devices = new AllocatedDevices(context, served);
    this.#controllers = served.flatMap((resource: Resource<PodController>): FollowedResource[] => {
      const read = SELECTORS.get(`${resource.group}/${resource.resource}`);
      return read ? [{ resource, informer: context.informer(resource), read }] : [];
    });
  }

  /**
   * Calls back when storage objects change. `claim` is undefined if the changed object is not a
   * claim; any claim may be waiting for such a change.
   */
  onStorageChange(changed: (claim?: Stored<PersistentVolumeClaim>) => void): void {
    this.#claims.onChange((now, before) => changed(now ?? before));
    const others = [this.#volumes, this.#classes, this.#drivers, this.#csiNodes, this.#attachments];
    for (const one of others) one.onChange(() => changed());
  }

  /**
   * Passes namespaces, disruption budgets and the selectors of services and controllers to the
   * cache. No pod waits for a change of these objects.
   */
  syncToCache(cache: ClusterCache): void {
    cache.storage = this.storage;
    cache.devices = this.devices;
    this.#budgets.onChange((now, before) => {
      if (now) cache.budgets.set(now);
      else if (before) cache.budgets.delete(before);
    });
    this.#namespaces.onChange((now, _before, latest) => {
      const { name } = latest.metadata;
      cache.setNamespace(name, now && (now.metadata.labels ?? {}));
    });
    this.#services.onChange((now, before) => {
      const service = now ?? before;
      if (service) cache.selectors.setService(service, now?.spec?.selector);
    });
    for (const { resource, informer, read } of this.#controllers) {
      informer.onChange((now, before) => {
        const object = now ?? before;
        const selector = now && read(now.spec?.selector);
        if (object) cache.selectors.setController(resource, object, selector);
      });
    }
  }
  /**
   * Volumes attached to the node. Volumes of deleted pods are included until the driver has
   * detached them.
   */
  #volumesAttachedTo(nodeName: string): ReadonlyMap<string, string> {
    const attached = new Map<string, string>();
    for (const { spec } of this.#attachments.index(BY_ATTACHED_NODE).get(nodeName)) {
      const { csi } = this.#volumes.get(spec.source.persistentVolumeName ?? "")?.spec ?? {};
      if (csi) attached.set(`${spec.attacher}/${csi.volumeHandle}`, spec.attacher);
    }
    return attached;
  }
}
