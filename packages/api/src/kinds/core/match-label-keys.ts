/**
 * Merges a new pod's `matchLabelKeys` and `mismatchLabelKeys` into the adjacent label selectors,
 * using the pod's current label values (KEP-3633, KEP-3243). The scheduler therefore needs no
 * support for these fields, and later label changes have no effect. Pure.
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Pod, PodAffinityTerm } from "../../gen/core-v1.ts";
import type { LabelSelectorRequirement } from "../../gen/meta-v1.ts";
import type { WithLabelKeys } from "../../types/label-keys.ts";

type Expressions = readonly LabelSelectorRequirement[];
/** Returns the expressions of a selector, given its present ones and those of its label keys. */
type Merge = (present: Expressions, ofKeys: Expressions) => Expressions;

export function withMatchedLabels(pod: Pod): Pod {
  return mergeLabelKeys(pod, (present, ofKeys) => [...present, ...ofKeys]);
}

/** Takes the merge back, so that a pod from a server can be created again. A second merge is invalid. */
export function withoutMatchedLabels(pod: Pod): Pod {
  return mergeLabelKeys(pod, (present, ofKeys) =>
    equalTrees(present.slice(-ofKeys.length), ofKeys) ? present.slice(0, -ofKeys.length) : present,
  );
}

function mergeLabelKeys(pod: Pod, merge: Merge): Pod {
  const { spec, metadata } = pod;
  if (!spec?.affinity && !spec?.topologySpreadConstraints) return pod;
  const { affinity, topologySpreadConstraints } = spec;
  const matched = <T extends WithLabelKeys>(one: T): T =>
    mergeIntoSelector(one, metadata.labels ?? {}, merge);
  const { podAffinity, podAntiAffinity } = affinity ?? {};
  return {
    ...pod,
    spec: {
      ...spec,
      ...(affinity && {
        affinity: {
          ...affinity,
          ...(podAffinity && { podAffinity: mapAffinityTerms(podAffinity, matched) }),
          ...(podAntiAffinity && { podAntiAffinity: mapAffinityTerms(podAntiAffinity, matched) }),
        },
      }),
      ...(topologySpreadConstraints && {
        topologySpreadConstraints: topologySpreadConstraints.map(matched),
      }),
    },
  };
}

type Terms = NonNullable<NonNullable<NonNullable<Pod["spec"]>["affinity"]>["podAffinity"]>;

function mapAffinityTerms(terms: Terms, change: (term: PodAffinityTerm) => PodAffinityTerm): Terms {
  const {
    requiredDuringSchedulingIgnoredDuringExecution: required,
    preferredDuringSchedulingIgnoredDuringExecution: preferred,
  } = terms;
  return {
    ...terms,
    ...(required && { requiredDuringSchedulingIgnoredDuringExecution: required.map(change) }),
    ...(preferred && {
      preferredDuringSchedulingIgnoredDuringExecution: preferred.map((one) =>
        // The pod is not validated yet, so a required field may be missing.
        one.podAffinityTerm ? { ...one, podAffinityTerm: change(one.podAffinityTerm) } : one,
      ),
    }),
  };
}

/** A missing selector selects nothing and stays as it is. */
function mergeIntoSelector<T extends WithLabelKeys>(
  keyed: T,
  labels: Readonly<Record<string, string>>,
  merge: Merge,
): T {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = keyed;
  const expressions = (keys: readonly string[], operator: string) =>
    keys.flatMap((key) => {
      const value = labels[key];
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
  const added = [...expressions(matchLabelKeys, "In"), ...expressions(mismatchLabelKeys, "NotIn")];
  if (!labelSelector || added.length === 0) return keyed;
  const matchExpressions = merge(labelSelector.matchExpressions ?? [], added);
  return { ...keyed, labelSelector: { ...labelSelector, matchExpressions } };
}
