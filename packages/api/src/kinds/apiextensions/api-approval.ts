/** API groups in Kubernetes' own domains need an annotation that says whether they are approved (KEP-1111). */
import type { CustomResourceDefinition } from "../../gen/apiextensions-v1.ts";
import type { Given, KubeObject } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import type { DefinitionCondition } from "./definition-conditions.ts";

const ANNOTATION = "api-approved.kubernetes.io";
const SEE = "see https://github.com/kubernetes/enhancements/pull/1111";

interface Approval {
  readonly state:
    | "ApprovedAnnotation"
    | "InvalidAnnotation"
    | "MissingAnnotation"
    | "UnapprovedAnnotation";
  readonly why: string;
}

function approvalOf({ metadata }: KubeObject): Approval {
  const text = metadata.annotations?.[ANNOTATION] ?? "";
  const wanted = `protected groups must have approval annotation "${ANNOTATION}"`;
  if (text === "") return { state: "MissingAnnotation", why: `${wanted}, ${SEE}` };
  if (text.startsWith("unapproved"))
    return { state: "UnapprovedAnnotation", why: `not approved: ${JSON.stringify(text)}` };
  if (/^[a-z][a-z0-9+.-]*:\/\/[^/?#]+/i.test(text))
    return { state: "ApprovedAnnotation", why: `approved in ${text}` };
  const why = `${wanted} with either a URL or a reason starting with "unapproved", ${SEE}`;
  return { state: "InvalidAnnotation", why };
}

function isProtectedGroup(group: string): boolean {
  return /(?:^|\.)(?:k8s|kubernetes)\.io$/.test(group);
}

/**
 * Requires the annotation on a new definition. Skips the check if an update does not change the
 * annotation.
 */
export function checkApproval(
  now: Given<CustomResourceDefinition>,
  before: Given<CustomResourceDefinition> | undefined,
  errors: FieldErrors,
): void {
  if (!isProtectedGroup(now.spec?.group ?? "")) return;
  const { state, why } = approvalOf(now);
  if (before && approvalOf(before).state === state) return;
  const at = `metadata.annotations[${ANNOTATION}]`;
  if (state === "MissingAnnotation") errors.required(at, why);
  if (state === "InvalidAnnotation")
    errors.invalid(at, now.metadata.annotations?.[ANNOTATION], why);
}

/** The approval condition. Empty for groups that need no approval. */
export function approvalConditions(
  definition: CustomResourceDefinition,
): readonly DefinitionCondition[] {
  if (!isProtectedGroup(definition.spec.group)) return [];
  const { state, why } = approvalOf(definition);
  const status = state === "ApprovedAnnotation" ? "True" : "False";
  const type = "KubernetesAPIApprovalPolicyConformant";
  return [{ type, status, reason: state, message: why }];
}
