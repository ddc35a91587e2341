/** A pod with precalculated values that plugins need repeatedly. Pure. */
import { keyOf, keyText } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import { internText } from "@sagong/base";
import { type AffinityTerms, affinityTermsOf, type PodIdentity } from "./affinity-term.ts";
import type { Amounts } from "./amounts.ts";
import { type HostPort, hostPortsOf } from "./host-ports.ts";
import { podNonZeroRequests, podRequests } from "./pod-requests.ts";

export interface PodInfo extends PodIdentity {
  readonly key: string;
  /** Equal for two pods of one namespace that no selector can distinguish. */
  readonly classKey: string;
  /** Equal for two pods with the same affinity terms. Empty if there are none. */
  readonly circleKey: string;
  readonly pod: Pod;
  readonly isTerminating: boolean;
  readonly terms: AffinityTerms;
  readonly requests: Amounts;
  readonly nonZeroRequests: Amounts;
  readonly hostPorts: readonly HostPort[];
}

type Demands = Pick<PodInfo, "requests" | "nonZeroRequests" | "hostPorts">;

/** The last demands by a pod's labels. Informers give the pods of one template the same object. */
const DEMANDS = new WeakMap<object, Demands>();

export function podInfoOf(pod: Pod): PodInfo {
  const { requests, nonZeroRequests, hostPorts } = sharedDemandsOf(pod);
  return {
    key: podKey(pod),
    classKey: internText(classKeyOf(pod)),
    circleKey: internText(affinityGroupKeyOf(pod)),
    pod,
    namespace: pod.metadata.namespace ?? "",
    labels: pod.metadata.labels,
    isTerminating: isTerminating(pod),
    terms: affinityTermsOf(pod),
    requests,
    nonZeroRequests,
    hostPorts,
  };
}

/**
 * Returns a pod's key. The key is the UID, because a new pod with the same name is a different pod.
 */
export function podKey(pod: Pod): string {
  return pod.metadata.uid ?? keyText(keyOf(pod));
}

export function classKeyOf(pod: Pod): string {
  return JSON.stringify([pod.metadata.labels, isTerminating(pod)]);
}

function sharedDemandsOf(pod: Pod): Demands {
  const { labels } = pod.metadata;
  const demands = {
    requests: podRequests(pod),
    nonZeroRequests: podNonZeroRequests(pod),
    hostPorts: hostPortsOf(pod),
  };
  const known = labels && DEMANDS.get(labels);
  if (known && equalTrees(known, demands)) return known;
  if (labels) DEMANDS.set(labels, demands);
  return demands;
}

function affinityGroupKeyOf({ metadata, spec }: Pod): string {
  const { podAffinity, podAntiAffinity } = spec?.affinity ?? {};
  if (!podAffinity && !podAntiAffinity) return "";
  return JSON.stringify([metadata.namespace, podAffinity, podAntiAffinity]);
}

function isTerminating({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined;
}

export function priorityOf({ spec }: Pod): number {
  return spec?.priority ?? 0;
}
