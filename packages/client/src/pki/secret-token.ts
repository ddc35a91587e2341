/** Signs service account tokens for secrets of type `kubernetes.io/service-account-token`. */
import type { KeyObject } from "node:crypto";
import type { Stored } from "@sagong/api";
import { accountUser } from "@sagong/api/access";
import type { Secret, ServiceAccount } from "@sagong/api/gen/core-v1";
import { type SecretTokenClaims, signToken } from "./json-web-token.ts";
import { serviceAccountKeyOf } from "./service-account-keys.ts";

export const TOKEN_SECRET_TYPE = "kubernetes.io/service-account-token";
/** Annotations on a service account token secret. */
export const ACCOUNT_NAME = "kubernetes.io/service-account.name";
export const ACCOUNT_UID = "kubernetes.io/service-account.uid";

/** Returns a token that is valid as long as the secret contains it. */
export function signSecretToken(
  { metadata: { namespace = "", name, uid } }: Stored<ServiceAccount>,
  secret: Stored<Secret>,
  key: KeyObject,
): string {
  const claims: SecretTokenClaims = {
    iss: "kubernetes/serviceaccount",
    "kubernetes.io/serviceaccount/namespace": namespace,
    "kubernetes.io/serviceaccount/secret.name": secret.metadata.name,
    "kubernetes.io/serviceaccount/service-account.name": name,
    "kubernetes.io/serviceaccount/service-account.uid": uid,
    sub: accountUser({ namespace, name }).name,
  };
  return signToken(claims, serviceAccountKeyOf(key));
}
