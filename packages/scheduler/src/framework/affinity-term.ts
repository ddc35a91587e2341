/**
 * Parsed affinity and anti-affinity terms of a pod: which pods each term selects, and in which
 * topology. Pure.
 */
import type { Pod, PodAffinityTerm } from "@sagong/api/gen/core-v1";
import type { Labels } from "@sagong/api/selectors";
import { selectorMatcher } from "./selector-matcher.ts";

/** The parts of a pod that affinity terms and selectors read. */
export interface PodIdentity {
  readonly namespace: string;
  readonly labels: Labels;
}

export type NamespaceLabels = (namespace: string) => Labels;

export interface AffinityTerm {
  /** Node label whose value is the domain for this term. */
  readonly topologyKey: string;
  /** Weight of a preferred term, negative for anti-affinity. Required terms have 1. */
  readonly weight: number;
  readonly matches: (pod: PodIdentity, labelsOf: NamespaceLabels) => boolean;
}

export interface AffinityTerms {
  readonly affinity: readonly AffinityTerm[];
  readonly antiAffinity: readonly AffinityTerm[];
  readonly preferred: readonly AffinityTerm[];
}

const NONE: AffinityTerms = { affinity: [], antiAffinity: [], preferred: [] };

export function affinityTermsOf({ metadata, spec }: Pod): AffinityTerms {
  const { podAffinity, podAntiAffinity } = spec?.affinity ?? {};
  if (!podAffinity && !podAntiAffinity) return NONE;
  const read = (term: PodAffinityTerm, weight: number): AffinityTerm =>
    affinityTerm(term, { weight, ownNamespace: metadata.namespace ?? "" });
  const hard = "requiredDuringSchedulingIgnoredDuringExecution";
  const soft = "preferredDuringSchedulingIgnoredDuringExecution";
  return {
    affinity: (podAffinity?.[hard] ?? []).map((term) => read(term, 1)),
    antiAffinity: (podAntiAffinity?.[hard] ?? []).map((term) => read(term, 1)),
    preferred: [
      ...(podAffinity?.[soft] ?? []).map((one) => read(one.podAffinityTerm, one.weight)),
      ...(podAntiAffinity?.[soft] ?? []).map((one) => read(one.podAffinityTerm, -one.weight)),
    ],
  };
}

/** Parses a term. The API server has already merged `matchLabelKeys` into the label selector. */
function affinityTerm(
  { topologyKey, labelSelector, namespaces = [], namespaceSelector }: PodAffinityTerm,
  { weight, ownNamespace }: { readonly weight: number; readonly ownNamespace: string },
): AffinityTerm {
  // Without any namespace field the term applies to the pod's own namespace.
  const isOwn = namespaces.length === 0 && !namespaceSelector;
  const named = new Set(isOwn ? [ownNamespace] : namespaces);
  const selectsNamespace = selectorMatcher(namespaceSelector);
  const selects = selectorMatcher(labelSelector);
  return {
    topologyKey,
    weight,
    matches: ({ namespace, labels }, labelsOf) =>
      (named.has(namespace) || (!isOwn && selectsNamespace(labelsOf(namespace)))) &&
      selects(labels),
  };
}
