/** A pod with precalculated values that plugins need repeatedly. Pure. */
import { keyOf, keyText } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type AffinityTerms, affinityTermsOf, type PodIdentity } from "./affinity-term.js";
import type { Amounts } from "./amounts.js";
import { type HostPort, hostPortsOf } from "./host-ports.js";
import { podNonZeroRequests, podRequests } from "./pod-requests.js";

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

export function podInfoOf(pod: Pod): PodInfo {
  return {
    key: podKey(pod),
    classKey: classKeyOf(pod),
    circleKey: affinityGroupKeyOf(pod),
    pod,
    namespace: pod.metadata.namespace ?? "",
    labels: pod.metadata.labels,
    isTerminating: isTerminating(pod),
    terms: affinityTermsOf(pod),
    requests: podRequests(pod),
    nonZeroRequests: podNonZeroRequests(pod),
    hostPorts: hostPortsOf(pod),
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
