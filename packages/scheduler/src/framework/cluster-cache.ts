/**
 * All nodes with their pods. Pods that were assigned to a node but whose binding is not confirmed
 * yet (assumed pods) are included, because the next decision must take them into account. A change
 * only updates the affected node, so a decision needs no copy of the cluster. Pure.
 *
 * CC1 A pod is on at most one node. Data from the API server replaces the assumption.
 * CC2 The sums of a node are those of the pods that are counted on it.
 */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { Labels } from "@sagong/api/selectors";
import {
  type ClusterView,
  type DeviceView,
  NO_DEVICES,
  NO_STORAGE,
  type StorageView,
} from "./cluster-view.ts";
import { DefaultSelectors } from "./default-selectors.ts";
import { DomainCounter, type Topology } from "./domain-tally.ts";
import { EquivalenceCache } from "./equivalence-cache.ts";
import { ImageSpread } from "./image-spread.ts";
import { NodeInfo } from "./node-info.ts";
import { type Nomination, Nominations } from "./nominations.ts";
import type { CandidateNode } from "./plugin.ts";
import { PodClasses } from "./pod-classes.ts";
import { classKeyOf, type PodInfo, podInfoOf, podKey } from "./pod-info.ts";
import { isBeingResized } from "./pod-requests.ts";
import { DisruptionBudgets } from "./preemption/disruption-budgets.ts";

interface PodPlacement {
  readonly nodeName: string;
  readonly info: PodInfo;
}

export class ClusterCache implements ClusterView {
  readonly podClasses: PodClasses;
  readonly nodeDomains: DomainCounter;
  readonly selectors: DefaultSelectors = new DefaultSelectors();
  storage: StorageView = NO_STORAGE;
  devices: DeviceView = NO_DEVICES;
  readonly nominations: Nominations = new Nominations((nodeName, left) => {
    const info = this.#nodes.get(nodeName);
    if (info) this.#invalidate(info);
    if (left && this.#places.get(left.pod.key)?.nodeName !== nodeName) this.onRoomLeft(left);
  });
  /** Called when a nominated pod no longer needs its reserved room. Other pods may then use it. */
  onRoomLeft: (nomination: Nomination) => void = () => {};
  readonly images: ImageSpread = new ImageSpread();
  readonly budgets: DisruptionBudgets = new DisruptionBudgets();
  readonly memory: EquivalenceCache = new EquivalenceCache();
  readonly #namespaces = new Map<string, Labels>();
  readonly #nodes = new Map<string, NodeInfo>();
  readonly #places = new Map<string, PodPlacement>();
  /** Existing nodes in order of arrival. Undefined if the list must be rebuilt. */
  #candidates: readonly CandidateNode[] | undefined;
  #topologyVersion = 0;

  constructor() {
    const version = (): number => this.#topologyVersion;
    const topology: Topology = {
      get version() {
        return version();
      },
      labelsOf: (nodeName) => labelsOf(this.#nodes.get(nodeName)?.node),
    };
    this.podClasses = new PodClasses(topology);
    this.nodeDomains = new DomainCounter(topology);
  }

  /** All existing nodes. */
  nodes(): readonly CandidateNode[] {
    this.#candidates ??= this.#list();
    return this.#candidates;
  }

  #list(): readonly CandidateNode[] {
    const candidates = [...this.#nodes.values()].filter(isCandidate);
    for (const [slot, info] of candidates.entries()) info.slot = slot;
    this.memory.clear();
    return candidates;
  }

  node(name: string): CandidateNode | undefined {
    const info = this.#nodes.get(name);
    return info && isCandidate(info) ? info : undefined;
  }

  readonly namespaceLabels = (name: string): Labels => this.#namespaces.get(name);

  siblingSelector(pod: Pod): LabelSelector | undefined {
    return this.selectors.of(pod);
  }

  /** Sets the labels of a namespace. `labels` is undefined if the namespace is gone. */
  setNamespace(name: string, labels: Labels): void {
    if (labels) this.#namespaces.set(name, labels);
    else this.#namespaces.delete(name);
  }

  setNode(name: string, node: Stored<Node> | undefined): void {
    const info = this.#getOrCreateInfo(name);
    const before = info.node;
    const isNew = before === undefined;
    const isGone = node === undefined;
    if (isNew === !isGone) this.#candidates = undefined;
    // Remove the node from the domain counts before clearing it, because its labels determine its
    // domains.
    if (isGone && !isNew) this.nodeDomains.add(name, -1);
    const { images } = info;
    info.node = node;
    this.images.change(images, info.images);
    if (isNew && !isGone) this.nodeDomains.add(name, 1);
    const wasEmpty = (isNew || isGone) && info.podCount === 0;
    if (!wasEmpty && !sameLabels(before, node)) this.#topologyVersion++;
    this.#invalidate(info);
    this.#removeIfEmpty(name);
  }

  /**
   * Adds or updates a pod that is bound or assumed to be bound. Pass the parsed pod as `known` if
   * it is already available.
   */
  setPod(pod: Pod, nodeName: string, known?: PodInfo): void {
    const key = podKey(pod);
    const place = this.#places.get(key);
    // Most changes of a pod only concern its status, which does not matter here.
    const isSame = place?.nodeName === nodeName && isSameForScheduling(place.info, pod);
    if (!isSame) this.removePod(key);
    if (isSame) return this.#refreshPod(place, pod);
    const info = known ?? podInfoOf(pod);
    this.#places.set(key, { nodeName, info });
    const node = this.#getOrCreateInfo(nodeName);
    node.add(info);
    this.#invalidate(node);
    this.podClasses.add(info, nodeName);
    this.nominations.delete(key);
  }

  /** Replaces the object, so that its old version is freed. */
  #refreshPod({ nodeName, info }: PodPlacement, pod: Pod): void {
    const fresh = { ...info, pod };
    this.#places.set(info.key, { nodeName, info: fresh });
    const node = this.#getOrCreateInfo(nodeName);
    node.refresh(fresh);
    // The start time affects the choice of victims.
    if (info.pod.status?.startTime !== pod.status?.startTime) this.#invalidate(node);
  }

  removePod(key: string): void {
    const place = this.#places.get(key);
    if (!place) return;
    this.#places.delete(key);
    const node = this.#nodes.get(place.nodeName);
    node?.remove(key);
    if (node) this.#invalidate(node);
    this.podClasses.remove(place.info, place.nodeName);
    this.#removeIfEmpty(place.nodeName);
  }

  pod(key: string): PodInfo | undefined {
    return this.#places.get(key)?.info;
  }

  /** The node of a pod. Undefined if the pod has no node or the node does not exist. */
  nodeOf(key: string): CandidateNode | undefined {
    const place = this.#places.get(key);
    return place && this.node(place.nodeName);
  }

  hasPod(key: string): boolean {
    return this.#places.has(key);
  }

  #getOrCreateInfo(name: string): NodeInfo {
    const known = this.#nodes.get(name);
    if (known) return known;
    const info = new NodeInfo();
    this.#nodes.set(name, info);
    return info;
  }

  /**
   * Drops the cached verdicts about a node. No verdicts are cached until the node list is built.
   */
  #invalidate(info: NodeInfo): void {
    if (this.#candidates && info.node) this.memory.forget(info.slot);
  }

  /** Removes a deleted node after its last pod is gone. */
  #removeIfEmpty(name: string): void {
    const info = this.#nodes.get(name);
    if (info && info.node === undefined && info.podCount === 0) this.#nodes.delete(name);
  }
}

function isCandidate(info: NodeInfo): info is CandidateNode {
  return info.node !== undefined;
}

/** The node's labels. Undefined if the node does not exist. */
function labelsOf(node: Node | undefined): Labels {
  return node && (node.metadata.labels ?? {});
}

function sameLabels(left: Node | undefined, right: Node | undefined): boolean {
  return JSON.stringify(labelsOf(left)) === JSON.stringify(labelsOf(right));
}

/**
 * Whether two versions of a pod are equivalent for scheduling. A spec change shows up as a new
 * generation.
 */
function isSameForScheduling({ pod: before, classKey }: PodInfo, pod: Pod): boolean {
  if (isBeingResized(before) || isBeingResized(pod)) return false;
  const { generation } = before.metadata;
  const hasSameSpec = generation !== undefined && generation === pod.metadata.generation;
  return (hasSameSpec || before.spec === pod.spec) && classKeyOf(pod) === classKey;
}
