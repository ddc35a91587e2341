/**
 * Finds the objects whose state or explanation a change can alter. Pure.
 *
 * An affected object sends signals, such as its name and its owners. Each object that listens to one
 * of them is affected, too. Selectors link pods with services and budgets in both directions.
 */
import {
  CONFIG_MAPS,
  INGRESS_CLASSES,
  type KubeObject,
  NAMESPACES,
  NODES,
  type Resource,
  SERVICES,
  STATEFUL_SETS,
} from "@sagong/api";
import type { ConfigMap, Pod, PodSpec, Service } from "@sagong/api/gen/core-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { type LabelMatcher, labelMatcher } from "@sagong/api/selectors";
import { hasEnded } from "@sagong/api/types";
import { addToGroup } from "@sagong/base";
import { podSpecOf, referencesOf } from "../../references/references-of.ts";
import { serviceAddressesOf } from "../../references/service-addresses.ts";
import type { WorkloadObject } from "./workload.ts";
import { ownerOf } from "./workload-outcome.ts";

export interface TypedObject {
  readonly resource: Resource;
  readonly object: KubeObject;
}

export interface Affected {
  readonly objects: ReadonlySet<TypedObject>;
  /** Whether an object that was not searched names an affected one. */
  readonly isUser: (other: TypedObject) => boolean;
}

/** Unsettled objects always count as affected. */
export function findAffected(
  all: readonly TypedObject[],
  changed: readonly TypedObject[],
): Affected {
  const groups = Map.groupBy(all, likenessOf);
  const distinct = [...groups.values()].flatMap(([first]) => first ?? []);
  const listeners = new Map<string, TypedObject[]>();
  for (const one of distinct)
    for (const signal of [...tiesOf(one), ...usesOf(one)]) addToGroup(listeners, signal, one);
  if (changed.some(({ resource }) => ["Node", "Pod"].includes(resource.kind)))
    for (const one of all) for (const signal of placesOf(one)) addToGroup(listeners, signal, one);
  const findSelected = createSelectorSearch(distinct);
  const affected = new Set([...changed, ...all.filter(isUnsettled)]);
  const written = new Set(changed);
  const sent = new Set<string>();
  for (const one of affected) {
    const likeness = likenessOf(one);
    for (const other of groups.get(likeness) ?? []) affected.add(other);
    const isFirst = groups.delete(likeness) || written.has(one);
    for (const other of isFirst ? findSelected(one) : []) affected.add(other);
    for (const signal of [...tiesOf(one), ...effectsOf(one)]) {
      if (sent.has(signal)) continue;
      sent.add(signal);
      for (const other of listeners.get(signal) ?? []) affected.add(other);
    }
  }
  return { objects: affected, isUser: (other) => usesOf(other).some((signal) => sent.has(signal)) };
}

/** Equal for the pods of a replica set that have the same labels. One of them stands for all. */
function likenessOf({ object }: TypedObject): unknown {
  const { ownerReferences, labels } = object.metadata;
  const isReplica = ownerReferences?.[0]?.kind === "ReplicaSet";
  return isReplica ? `${ownerOf(object)}${JSON.stringify(labels)}` : object;
}

function signalOf(resource: Resource, { namespace = "", name }: KubeObject["metadata"]): string {
  return `${resource.kind}/${namespace}/${name}`;
}

/** Signals that differ between replicas. */
function placesOf({ resource, object }: TypedObject): readonly string[] {
  if (resource.kind !== "Pod") return [];
  const { metadata, spec } = object as Pod; // The kind determines the type, in this whole file.
  return [signalOf(resource, metadata), signalOf(NODES, { name: spec?.nodeName })];
}

/** Signals that an object both sends and listens to. */
function tiesOf({ resource, object }: TypedObject): readonly string[] {
  const { metadata } = object;
  const { uid, namespace, labels, ownerReferences = [] } = metadata;
  const ties = [signalOf(resource, metadata), ...ownerReferences.map((owner) => owner.uid)];
  if (uid) ties.push(uid);
  switch (resource.kind) {
    case "Endpoints":
      return [...ties, signalOf(SERVICES, metadata)];
    case "EndpointSlice":
      return [...ties, signalOf(SERVICES, { namespace, name: labels?.[SERVICE_NAME] })];
    case "HorizontalPodAutoscaler":
      return [...ties, ...referencesOf(resource, object).map((one) => signalOf(one.resource, one))];
    case "Ingress":
      return [...ties, ...((object as Ingress).spec?.rules ?? []).map(({ host }) => `at ${host}`)];
    default:
      return ties;
  }
}

const SERVICE_NAME = "kubernetes.io/service-name";
const POD_NAME = "statefulset.kubernetes.io/pod-name";
const NAMESPACE_RULES = ["LimitRange", "NetworkPolicy", "ResourceQuota"];

/** Signals that an object only sends. */
function effectsOf({ resource: { kind }, object }: TypedObject): readonly string[] {
  const name = object.metadata.namespace;
  return [NAMESPACE_RULES.includes(kind) ? signalOf(NAMESPACES, { name }) : kind];
}

/** Signals that an object only listens to. */
function usesOf({ resource, object }: TypedObject): readonly string[] {
  const { namespace } = object.metadata;
  const isSettings = resource.kind === CONFIG_MAPS.kind;
  const spec = isSettings ? asVariables(object) : podSpecOf(resource, object)?.spec;
  const uses = [
    signalOf(NAMESPACES, { name: namespace }),
    ...referencesOf(resource, object).map((one) => signalOf(one.resource, one)),
    ...serviceAddressesOf(spec).map(({ name, namespace: other = namespace }) =>
      signalOf(SERVICES, { namespace: other, name }),
    ),
  ];
  if (resource.kind === "DaemonSet") uses.push(NODES.kind);
  if (resource.kind === "Ingress") uses.push(INGRESS_CLASSES.kind);
  if ((object as Service).spec?.selector?.[POD_NAME]) uses.push(STATEFUL_SETS.kind);
  return uses;
}

/** Each value of a config map may be an address for the pods that use it. */
function asVariables({ data = {} }: ConfigMap): PodSpec {
  const env = Object.values(data).map((value) => ({ name: "HOST", value }));
  return { containers: [{ name: "", env }] };
}

/** Whether the object waits for something that any change may provide, or holds devices. */
function isUnsettled({ resource, object }: TypedObject): boolean {
  if (object.metadata.deletionTimestamp !== undefined) return true;
  const { spec, status = {} } = object as WorkloadObject;
  switch (resource.kind) {
    case "Pod": {
      const { nodeName, resourceClaims } = (object as Pod).spec ?? {};
      return !hasEnded(object) && (!nodeName || resourceClaims !== undefined);
    }
    case "DaemonSet":
      return (status.currentNumberScheduled ?? 0) < (status.desiredNumberScheduled ?? 0);
    case "Job":
      return !status.active && !status.succeeded && !status.failed;
    default:
      return (status.replicas ?? 0) < (spec?.replicas ?? 0);
  }
}

/** Returns a function that finds what an object selects, and what selects it. */
function createSelectorSearch(
  all: readonly TypedObject[],
): (one: TypedObject) => readonly TypedObject[] {
  const sidesOf = (one: TypedObject) => ({
    one,
    labels: podLabelsOf(one),
    selects: matcherOf(one),
  });
  const namespaces = Map.groupBy(all.map(sidesOf), ({ one }) => one.object.metadata.namespace);
  return (one) => {
    const { labels, selects } = sidesOf(one);
    if (!labels && !selects) return [];
    return (namespaces.get(one.object.metadata.namespace) ?? [])
      .filter((it) => (labels && it.selects?.(labels)) || (it.labels && selects?.(it.labels)))
      .map((it) => it.one);
  };
}

function podLabelsOf({ resource, object }: TypedObject): KubeObject["metadata"]["labels"] {
  const pod = resource.kind === "Pod" ? object : (object as WorkloadObject).spec?.template;
  return pod && (pod.metadata?.labels ?? {});
}

function matcherOf({ resource, object }: TypedObject): LabelMatcher | undefined {
  if (["Service", "ReplicationController"].includes(resource.kind) && resource.group === "") {
    const matchLabels = (object as Service).spec?.selector;
    return matchLabels && labelMatcher({ matchLabels });
  }
  if (!["apps", "batch", "policy"].includes(resource.group)) return undefined;
  const selector = (object as PodDisruptionBudget).spec?.selector;
  return selector && labelMatcher(selector);
}
