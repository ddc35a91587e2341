import type { SelfSubjectReview } from "../../gen/authentication-v1.ts";
import type { ReviewDefinition } from "../kind-definition.ts";
import { userInfo } from "./user-info.ts";

/** The user's own identity, for `kubectl auth whoami`. */
export const SELF_SUBJECT_REVIEW: ReviewDefinition<SelfSubjectReview> = {
  group: "authentication.k8s.io",
  version: "v1",
  resource: "selfsubjectreviews",
  kind: "SelfSubjectReview",
  namespaced: false,
  singular: "selfsubjectreview",
  shortNames: [],
  categories: [],
  verbs: ["create"],
  subresources: [],
  review: (object, { user }) => ({ ...object, status: { userInfo: userInfo(user) } }),
};
