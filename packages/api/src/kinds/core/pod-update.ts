/**
 * Allowed changes to an existing pod (k8s.io/kubernetes ValidatePodUpdate): the images of its
 * containers and a few other fields. While a scheduling gate holds the pod, its placement can
 * change too.
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  Container,
  NodeAffinity,
  NodeSelectorTerm,
  Pod,
  PodSpec,
  Toleration,
} from "../../gen/core-v1.ts";
import { checkPodAnnotationUpdate } from "../../types/pod-annotations.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const FIXED =
  "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

export function checkPodUpdate(now: Pod, before: Pod, errors: FieldErrors): void {
  checkPodAnnotationUpdate(now.metadata.annotations, before.metadata.annotations, errors);
  const [spec, old] = [now.spec, before.spec];
  if (!spec || !old || equalTrees(spec, old)) return;
  for (const list of ["containers", "initContainers"] as const) {
    if ((spec[list] ?? []).length !== (old[list] ?? []).length)
      return errors.forbidden(`spec.${list}`, "pod updates may not add or remove containers");
  }
  checkDeadline(spec, old, errors);
  checkTolerations(spec.tolerations ?? [], old.tolerations ?? [], errors);
  checkGates(spec, old, errors);
  const isGated = (old.schedulingGates ?? []).length > 0;
  if (isGated) checkPlacement(spec, old, errors);
  if (!equalTrees(resetMutableFields(spec, old, isGated), old)) errors.forbidden("spec", FIXED);
}

/** The deadline of a pod can be shortened, but never extended. */
function checkDeadline(now: PodSpec, before: PodSpec, errors: FieldErrors): void {
  const [seconds, old] = [now.activeDeadlineSeconds, before.activeDeadlineSeconds];
  if (old === undefined) return;
  const at = "spec.activeDeadlineSeconds";
  if (seconds === undefined)
    errors.invalid(at, null, "must not update from a positive integer to nil value");
  else if (seconds > old)
    errors.invalid(at, seconds, "must be less than or equal to previous value");
}

function checkTolerations(
  now: readonly Toleration[],
  before: readonly Toleration[],
  errors: FieldErrors,
): void {
  const textOf = ({ key, operator, value, effect }: Toleration): string =>
    JSON.stringify([key, operator, value, effect]);
  const kept = new Set(now.map(textOf));
  if (before.every((old) => kept.has(textOf(old)))) return;
  const why = "existing toleration can not be modified except its tolerationSeconds";
  errors.forbidden("spec.tolerations", why);
}

/** Scheduling gates can be removed, but not added (KEP-3521). */
function checkGates(now: PodSpec, before: PodSpec, errors: FieldErrors): void {
  const known = new Set((before.schedulingGates ?? []).map(({ name }) => name));
  for (const [i, { name }] of (now.schedulingGates ?? []).entries()) {
    if (known.has(name)) continue;
    const why = `only deletion is allowed, but found new scheduling gate '${name}'`;
    errors.forbidden(`spec.schedulingGates[${i}].name`, why);
  }
}

/** While a pod is gated, its choice of nodes can only be narrowed (KEP-3838). */
function checkPlacement(now: PodSpec, before: PodSpec, errors: FieldErrors): void {
  const { nodeSelector = {} } = now;
  const isKept = Object.entries(before.nodeSelector ?? {}).every(
    ([key, value]) => nodeSelector[key] === value,
  );
  if (!isKept) {
    const why = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
    errors.invalid("spec.nodeSelector", nodeSelector, why);
  }
  const old = termsOf(before.affinity?.nodeAffinity);
  const terms = termsOf(now.affinity?.nodeAffinity);
  const at =
    "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
  if (old.length > 0 && old.length !== terms.length) {
    const why = "no additions/deletions to non-empty NodeSelectorTerms list are allowed";
    return errors.invalid(at, terms, why);
  }
  for (const [i, term] of old.entries()) {
    if (!isNarrowed(terms[i] ?? {}, term))
      errors.invalid(
        `${at}[${i}]`,
        terms[i],
        "only additions are allowed (no mutations or deletions)",
      );
  }
}

function termsOf(affinity: NodeAffinity | undefined): readonly NodeSelectorTerm[] {
  return affinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
}

/**
 * Whether the new term only adds requirements. An empty term selects no nodes, so adding a
 * requirement to it would widen the selection.
 */
function isNarrowed(now: NodeSelectorTerm, before: NodeSelectorTerm): boolean {
  const lists = ["matchExpressions", "matchFields"] as const;
  const isEmpty = (term: NodeSelectorTerm): boolean =>
    lists.every((list) => (term[list] ?? []).length === 0);
  if (isEmpty(before)) return isEmpty(now);
  return lists.every((list) => {
    const old = before[list] ?? [];
    return equalTrees((now[list] ?? []).slice(0, old.length), old);
  });
}

/**
 * The new spec with all changeable fields reset to their old values. Any remaining difference is a
 * forbidden change.
 */
function resetMutableFields(now: PodSpec, before: PodSpec, isGated: boolean): PodSpec {
  const { terminationGracePeriodSeconds: grace } = now;
  const oldGrace = before.terminationGracePeriodSeconds;
  const imaged = (list: readonly Container[] | undefined, old: readonly Container[] | undefined) =>
    list?.map((container, i) => ({ ...container, image: old?.[i]?.image }));
  const { nodeSelector, affinity } = isGated ? before : now;
  const { nodeAffinity } = affinity ?? {};
  const placed = { ...now.affinity, nodeAffinity };
  return {
    ...now,
    containers: imaged(now.containers, before.containers) ?? [],
    initContainers: imaged(now.initContainers, before.initContainers),
    activeDeadlineSeconds: before.activeDeadlineSeconds,
    tolerations: before.tolerations,
    schedulingGates: before.schedulingGates,
    terminationGracePeriodSeconds: grace === 1 && (oldGrace ?? 0) < 0 ? oldGrace : grace,
    nodeSelector,
    affinity: Object.values(placed).some((one) => one !== undefined)
      ? placed
      : before.affinity && {},
  };
}
