/**
 * Content of a secret with a service account token (kube-controller-manager's
 * serviceaccount-token).
 */
import type { KeyObject } from "node:crypto";
import type { Stored } from "@sagong/api";
import type { Secret, ServiceAccount } from "@sagong/api/gen/core-v1";
import { ACCOUNT_NAME, ACCOUNT_UID, signSecretToken } from "@sagong/client/pki";

export interface TokenSecretDependencies {
  /** Returns the current CA of the API server in PEM format. */
  readonly rootCa?: (() => string | undefined) | undefined;
  readonly openTokenKey: () => KeyObject;
}

/**
 * The completed secret. Undefined if nothing is missing. An existing token is kept without a check.
 */
export function planTokenSecret(
  secret: Stored<Secret>,
  account: Stored<ServiceAccount>,
  { rootCa, openTokenKey }: TokenSecretDependencies,
): Secret | undefined {
  const { data = {}, metadata } = secret;
  const latest = rootCa?.();
  const authority = latest === undefined ? data["ca.crt"] : base64(latest);
  if (data["token"] && data["namespace"] && data["ca.crt"] === authority) return undefined;
  const annotations = {
    ...metadata.annotations,
    [ACCOUNT_NAME]: account.metadata.name,
    [ACCOUNT_UID]: account.metadata.uid,
  };
  return {
    ...secret,
    metadata: { ...metadata, annotations },
    data: {
      ...data,
      ...(authority === undefined ? {} : { "ca.crt": authority }),
      namespace: data["namespace"] || base64(metadata.namespace ?? ""),
      token: data["token"] || base64(signSecretToken(account, secret, openTokenKey())),
    },
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}
