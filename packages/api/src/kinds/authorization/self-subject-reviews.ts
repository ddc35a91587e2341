/** Reviews of the user's own access, for `kubectl auth can-i`. */
import { invalid } from "../../api-status.ts";
import type {
  SelfSubjectAccessReview,
  SelfSubjectRulesReview,
  SubjectRulesReviewStatus,
} from "../../gen/authorization-v1.ts";
import { FieldErrors } from "../../validation/field-errors.ts";
import type { ReviewDefinition, ServedKind } from "../kind-definition.ts";
import { accessStatus, checkReviewAttributes } from "./access-status.ts";

/** The common part of all access reviews. */
export const REVIEW: Omit<ServedKind, "__object" | "kind" | "resource" | "singular"> = {
  group: "authorization.k8s.io",
  version: "v1",
  namespaced: false,
  shortNames: [],
  categories: [],
  verbs: ["create"],
  subresources: [],
};

export const SELF_SUBJECT_ACCESS_REVIEW: ReviewDefinition<SelfSubjectAccessReview> = {
  ...REVIEW,
  resource: "selfsubjectaccessreviews",
  kind: "SelfSubjectAccessReview",
  singular: "selfsubjectaccessreview",
  review: async (object, { user, authorizer }) => {
    const { spec } = object;
    const errors = new FieldErrors();
    checkReviewAttributes(spec, errors);
    if (errors.causes.length > 0) throw invalid(SELF_SUBJECT_ACCESS_REVIEW, "", errors.causes);
    return { ...object, status: await accessStatus(user, spec, authorizer) };
  },
};

export const SELF_SUBJECT_RULES_REVIEW: ReviewDefinition<SelfSubjectRulesReview> = {
  ...REVIEW,
  resource: "selfsubjectrulesreviews",
  kind: "SelfSubjectRulesReview",
  singular: "selfsubjectrulesreview",
  review: (object, { user, authorizer }) => {
    const rules = authorizer.rulesOf?.(user, object.spec?.namespace ?? "");
    return { ...object, status: rules ?? UNKNOWN_RULES };
  },
};

const UNKNOWN_RULES: SubjectRulesReviewStatus = {
  resourceRules: [],
  nonResourceRules: [],
  incomplete: true,
  evaluationError: "the server's authorizer does not tell its rules",
};
