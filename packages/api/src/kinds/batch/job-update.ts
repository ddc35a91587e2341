/** Validation of changes to a job: immutable fields, and fields that can change while the job is suspended. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Job, JobSpec } from "../../gen/batch-v1.ts";
import type { Container, PodTemplateSpec } from "../../gen/core-v1.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkImmutable } from "../../validation/validate-amount.ts";
import { hasCondition } from "./job-status-rules.ts";

const FIXED = [
  "selector",
  "completionMode",
  "podFailurePolicy",
  "backoffLimitPerIndex",
  "managedBy",
  "successPolicy",
] as const;

export function validateJobUpdate(now: Job, before: Job, errors: FieldErrors): void {
  const { spec, status } = before;
  if (!now.spec || !spec) return; // Reported by another rule.
  validateCompletions(now.spec, spec, errors);
  const isWaiting =
    spec.suspend === true &&
    (!status?.startTime || hasCondition(status, "Suspended")) &&
    !status?.active;
  const template = isWaiting ? withAllowedChanges(spec.template, now.spec.template) : spec.template;
  checkImmutable("spec.template", { now: now.spec.template, before: template }, errors);
  for (const field of FIXED)
    checkImmutable(`spec.${field}`, { now: now.spec[field], before: spec[field] }, errors);
}

/** An indexed job can be scaled only by changing completions and parallelism together. */
function validateCompletions(now: JobSpec, before: JobSpec, errors: FieldErrors): void {
  const { completions, parallelism } = now;
  if (now.completionMode !== "Indexed")
    return checkImmutable(
      "spec.completions",
      { now: completions, before: before.completions },
      errors,
    );
  if (completions === before.completions || completions === undefined) return;
  if (completions === parallelism) return;
  const why = "can only be modified in tandem with spec.parallelism";
  errors.invalid("spec.completions", completions, why);
}

/**
 * Returns the old template with the changes that a suspended job allows: scheduling fields
 * (KEP-2926) and container resources (KEP-5440).
 */
function withAllowedChanges(before: PodTemplateSpec, now: PodTemplateSpec): PodTemplateSpec {
  if (!before.spec || !now.spec) return before;
  const { labels, annotations } = now.metadata ?? {};
  const { nodeSelector, tolerations, schedulingGates } = now.spec;
  const affinity = {
    ...before.spec.affinity,
    nodeAffinity: now.spec.affinity?.nodeAffinity,
  };
  const isFree = equalTrees(affinity, {});
  return {
    ...before,
    metadata: { ...before.metadata, labels, annotations },
    spec: {
      ...before.spec,
      nodeSelector,
      tolerations,
      schedulingGates,
      affinity: isFree ? now.spec.affinity && {} : affinity,
      containers: withResources(before.spec.containers, now.spec.containers),
      initContainers: withResources(before.spec.initContainers, now.spec.initContainers),
    },
  };
}

function withResources<List extends readonly Container[] | undefined>(
  before: List,
  now: List,
): List | readonly Container[] {
  if (before?.length !== now?.length) return before;
  return (
    before?.map((container, i) => {
      const { name, resources } = now?.[i] ?? container;
      return name === container.name ? { ...container, resources } : container;
    }) ?? before
  );
}
