/**
 * Access reviews about other users. Admins create them, as do servers that delegate authorization
 * to the cluster.
 */
import { invalid } from "../../api-status.ts";
import type {
  LocalSubjectAccessReview,
  SubjectAccessReview,
  SubjectAccessReviewSpec,
} from "../../gen/authorization-v1.ts";
import type { Given } from "../../resource.ts";
import type { User } from "../../user.ts";
import { FieldErrors } from "../../validation/field-errors.ts";
import type { ReviewDefinition } from "../kind-definition.ts";
import { accessStatus, checkReviewAttributes } from "./access-status.ts";
import { REVIEW } from "./self-subject-reviews.ts";

export const SUBJECT_ACCESS_REVIEW: ReviewDefinition<SubjectAccessReview> = {
  ...REVIEW,
  resource: "subjectaccessreviews",
  kind: "SubjectAccessReview",
  singular: "subjectaccessreview",
  review: async (object, { authorizer }) => {
    const errors = new FieldErrors();
    const spec = validateSpec(object.spec, errors);
    refuse(SUBJECT_ACCESS_REVIEW, errors);
    return { ...object, status: await accessStatus(userOf(spec), spec, authorizer) };
  },
};

export const LOCAL_SUBJECT_ACCESS_REVIEW: ReviewDefinition<LocalSubjectAccessReview> = {
  ...REVIEW,
  namespaced: true,
  resource: "localsubjectaccessreviews",
  kind: "LocalSubjectAccessReview",
  singular: "localsubjectaccessreview",
  review: async (object, { authorizer, namespace = "" }) => {
    const errors = new FieldErrors();
    const spec = validateSpec(object.spec, errors);
    const { resourceAttributes, nonResourceAttributes } = spec;
    if (resourceAttributes && resourceAttributes.namespace !== namespace) {
      const at = "spec.resourceAttributes.namespace";
      errors.invalid(at, resourceAttributes.namespace ?? "", "must match metadata.namespace");
    }
    if (nonResourceAttributes) {
      const why = "disallowed on this kind of request";
      errors.invalid("spec.nonResourceAttributes", nonResourceAttributes, why);
    }
    refuse(LOCAL_SUBJECT_ACCESS_REVIEW, errors);
    return { ...object, status: await accessStatus(userOf(spec), spec, authorizer) };
  },
};

/** The user as the review describes it, with no groups added. */
function userOf({ user = "", groups = [], uid, extra }: Given<SubjectAccessReviewSpec>): User {
  return { name: user, groups, uid, extra };
}

function validateSpec(
  spec: Given<SubjectAccessReviewSpec> | undefined,
  errors: FieldErrors,
): Given<SubjectAccessReviewSpec> {
  const { user = "", groups = [] } = spec ?? {};
  checkReviewAttributes(spec, errors);
  if (user === "" && groups.length === 0)
    errors.invalid("spec.user", user, "at least one of user or group must be specified");
  return spec ?? {};
}

function refuse(kind: ReviewDefinition, { causes }: FieldErrors): void {
  if (causes.length > 0) throw invalid(kind, "", causes);
}
