/** Connects the objects of a namespace by their references, selectors and owners. Pure. */
import { labelMatcher } from "@sagong/api/selectors";
import {
  CLAIMS_TYPE,
  GATEWAYS_TYPE,
  idOf,
  type ItemReference,
  type TopologyItem,
} from "./topology-item.ts";

export interface NamespaceContents {
  /** The object that the topology is about. It is among `items`. */
  readonly current: TopologyItem;
  readonly items: readonly TopologyItem[];
  /** Types whose objects are all among `items`. Only their objects can be missing. */
  readonly completeTypes: ReadonlySet<string>;
}

export type GraphNode =
  | { readonly kind: "object" | "group"; readonly items: TopologyItem[] }
  /** An object that is not among the items. `isAbsent`: it certainly does not exist. */
  | { readonly kind: "named"; readonly reference: ItemReference; readonly isAbsent: boolean }
  /** The pods of a selector that matches nothing. */
  | { readonly kind: "unmatched"; readonly selector: string };

/** Maximum number of groups of pods without a known owner. Each is compared with every service. */
const MAX_LOOSE_GROUPS = 200;

export class ObjectGraph {
  readonly nodes: Map<string, GraphNode> = new Map();
  /** The targets of each node's links. */
  readonly links: Map<string, Set<string>> = new Map();
  readonly #contents: NamespaceContents;
  readonly #byUid: ReadonlyMap<string, TopologyItem>;
  /** The id of the group of each workload's pods. */
  readonly #podsOf = new Map<TopologyItem, string>();
  readonly #looseGroups = new Set<string>();

  constructor(contents: NamespaceContents) {
    const { current, items } = contents;
    this.#contents = contents;
    const others = items.filter(({ type }) => type !== "pods");
    this.#byUid = new Map(others.map((item) => [item.uid, item]));
    const shown = others.filter((item) => this.#hostOf(item) === item);
    for (const item of shown) this.nodes.set(idOf(item), { kind: "object", items: [item] });
    for (const item of others) this.#linkToOwner(item);
    // The current pod comes first, so that no limit excludes it.
    if (current.type === "pods") this.#addPod(current);
    for (const item of items) if (item.type === "pods" && item !== current) this.#addPod(item);
    for (const item of shown) this.#addReferences(item, this.#podsOf.get(item) ?? idOf(item));
    for (const [workload, id] of this.#podsOf) this.#addClaims(workload, id);
    const workloads = shown.filter((item) => item.podLabels ?? this.#podsOf.has(item));
    for (const item of shown) this.#addSelected(item, workloads);
  }

  itemsOf(id: string): readonly TopologyItem[] {
    const node = this.nodes.get(id);
    return node && "items" in node ? node.items : [];
  }

  #ownerOf({ owners }: TopologyItem): TopologyItem | undefined {
    return this.#byUid.get(owners.find((uid) => this.#byUid.has(uid)) ?? "");
  }

  /** The replica sets of a deployment and the jobs of a cron job have no box of their own. */
  #hostOf(item: TopologyItem): TopologyItem {
    const owner = item === this.#contents.current ? undefined : this.#ownerOf(item);
    const isInner =
      (item.kind === "ReplicaSet" && owner?.kind === "Deployment") ||
      (item.kind === "Job" && owner?.kind === "CronJob");
    return isInner ? owner : item;
  }

  #linkToOwner(item: TopologyItem): void {
    const owner = this.#ownerOf(item);
    if (!owner) return;
    if (this.#hostOf(item) === item) this.#link(idOf(owner), idOf(item));
    else if (item.kind === "Job") this.#addToGroup(`jobs of ${idOf(owner)}`, item, idOf(owner));
  }

  #addPod(pod: TopologyItem): void {
    const owner = this.#ownerOf(pod);
    if (!owner) return this.#addLoosePod(pod);
    const host = this.#hostOf(owner);
    const id = `pods of ${idOf(host)}`;
    this.#podsOf.set(host, id);
    this.#addToGroup(id, pod, host.kind === "CronJob" ? `jobs of ${idOf(host)}` : idOf(host));
    // A pod may be older than its workload's template, and a job's row has no template.
    if (pod === this.#contents.current || !host.references) this.#addReferences(pod, id);
  }

  /** Pods with the same labels form a group, because the same services select them. */
  #addLoosePod(pod: TopologyItem): void {
    const labels = Object.entries(pod.labels ?? {});
    const likeness = labels.length > 0 ? [labels, pod.references?.map(idOf)] : pod.name;
    const id = `pods like ${JSON.stringify(likeness)}`;
    if (!this.#looseGroups.has(id) && this.#looseGroups.size >= MAX_LOOSE_GROUPS) return;
    this.#looseGroups.add(id);
    this.#addToGroup(id, pod, undefined);
    this.#addReferences(pod, id);
  }

  #addToGroup(id: string, item: TopologyItem, parent: string | undefined): void {
    const group = this.nodes.get(id);
    if (group?.kind === "group") group.items.push(item);
    else this.nodes.set(id, { kind: "group", items: [item] });
    if (parent !== undefined) this.#link(parent, id);
  }

  #addReferences({ references = [] }: TopologyItem, from: string): void {
    const { completeTypes, current } = this.#contents;
    for (const reference of references) {
      const id = idOf(reference);
      const known = this.nodes.get(id);
      if (!known || (known.kind === "named" && known.reference.isOptional)) {
        const isNear = reference.namespace === current.namespace;
        const isAbsent = isNear && completeTypes.has(reference.type);
        this.nodes.set(id, { kind: "named", reference, isAbsent });
      }
      // A route names its gateway, but requests go the other way.
      if (reference.type === GATEWAYS_TYPE) this.#link(id, from);
      else this.#link(from, id);
    }
  }

  #addClaims({ claimTemplates = [] }: TopologyItem, podsId: string): void {
    for (const template of claimTemplates) {
      for (const { namespace, name } of this.itemsOf(podsId)) {
        const id = idOf({ type: CLAIMS_TYPE, namespace, name: `${template}-${name}` });
        const [claim] = this.itemsOf(id);
        if (claim) this.#addToGroup(`claims of ${podsId}`, claim, podsId);
        if (claim) this.nodes.delete(id);
      }
    }
  }

  #addSelected(service: TopologyItem, workloads: readonly TopologyItem[]): void {
    const { selector } = service;
    if (!selector) return;
    const matches = labelMatcher({ matchLabels: selector });
    const hasMatch = (id = ""): boolean => this.itemsOf(id).some(({ labels }) => matches(labels));
    const selected = [
      ...workloads
        .filter(
          (one) => (one.podLabels && matches(one.podLabels)) || hasMatch(this.#podsOf.get(one)),
        )
        .map(idOf),
      ...[...this.#looseGroups].filter(hasMatch),
    ];
    const hasAllPods =
      this.#contents.completeTypes.has("pods") && this.#looseGroups.size < MAX_LOOSE_GROUPS;
    if (selected.length === 0 && hasAllPods) {
      const text = Object.entries(selector).map((pair) => pair.join("="));
      selected.push(`pods of ${idOf(service)}`);
      this.nodes.set(`pods of ${idOf(service)}`, { kind: "unmatched", selector: text.join(", ") });
    }
    for (const id of selected) this.#link(idOf(service), id);
  }

  #link(from: string, to: string): void {
    if (from !== to) this.links.getOrInsertComputed(from, () => new Set()).add(to);
  }
}
