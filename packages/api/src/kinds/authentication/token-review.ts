import { badRequest } from "../../api-status.ts";
import type { TokenReview } from "../../gen/authentication-v1.ts";
import type { ReviewDefinition } from "../kind-definition.ts";
import { userInfo } from "./user-info.ts";

/** Token reviews: a server asks which user a token belongs to. */
export const TOKEN_REVIEW: ReviewDefinition<TokenReview> = {
  group: "authentication.k8s.io",
  version: "v1",
  resource: "tokenreviews",
  kind: "TokenReview",
  namespaced: false,
  singular: "tokenreview",
  shortNames: [],
  categories: [],
  verbs: ["create"],
  subresources: [],
  review: async (object, { userOfToken }) => {
    const { token = "", audiences = [] } = object.spec ?? {};
    if (token === "") throw badRequest("token is required for TokenReview in authentication");
    const known = await userOfToken(token, audiences);
    if ("error" in known) return { ...object, status: { user: {}, error: known.error } };
    const status = { authenticated: true, user: userInfo(known.user), audiences: known.audiences };
    return { ...object, status };
  },
};
