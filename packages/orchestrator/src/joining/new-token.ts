/**
 * Creates bootstrap tokens, and the command that another machine runs to join with a token. Pure
 * except for random numbers.
 */
import { randomInt } from "node:crypto";
import type { Secret } from "@sagong/api/gen/core-v1";
import { JOINING_CONTROL_PLANES, JOINING_NODES } from "@sagong/apiserver";
import { BOOTSTRAP_NAMESPACE, BOOTSTRAP_TOKEN_TYPE, bootstrapSecretName } from "@sagong/client/pki";
import { caCertHash, type ClusterInfo, endpointOf } from "./cluster-info.ts";

export interface TokenOptions {
  /**
   * Whether the token gives access to the cluster's keys. Control plane machines need these keys.
   */
  readonly isForControlPlane: boolean;
  /** 0: the token does not expire. Default: `TOKEN_TTL_MS`. */
  readonly ttlMs?: number | undefined;
  readonly description?: string | undefined;
  readonly nowMs: number;
}

/** kubeadm's lifetimes for its tokens and for uploaded keys. */
const TOKEN_TTL_MS = { node: 86_400_000, controlPlane: 7_200_000 } as const;

export function newBootstrapToken(): string {
  return `${randomText(6)}.${randomText(16)}`;
}

/** Random letters and digits from a cryptographic generator. */
function randomText(length: number): string {
  return Array.from({ length }, () => randomInt(36).toString(36)).join("");
}

export function tokenSecret(token: string, options: TokenOptions): Secret {
  const { isForControlPlane, description = "", nowMs } = options;
  const { ttlMs = TOKEN_TTL_MS[isForControlPlane ? "controlPlane" : "node"] } = options;
  const [id = "", secret = ""] = token.split(".");
  const endText = new Date(nowMs + ttlMs).toISOString().replace(/\.\d+/, "");
  const groups = [JOINING_NODES, ...(isForControlPlane ? [JOINING_CONTROL_PLANES] : [])];
  return {
    metadata: { namespace: BOOTSTRAP_NAMESPACE, name: bootstrapSecretName(token) },
    type: BOOTSTRAP_TOKEN_TYPE,
    stringData: {
      "token-id": id,
      "token-secret": secret,
      "usage-bootstrap-authentication": "true",
      "usage-bootstrap-signing": "true",
      "auth-extra-groups": groups.join(","),
      ...(ttlMs === 0 ? {} : { expiration: endText }),
      ...(description === "" ? {} : { description }),
    },
  };
}

export function joinCommand(
  info: ClusterInfo,
  token: string,
  { isForControlPlane }: Pick<TokenOptions, "isForControlPlane">,
): string {
  const kind = isForControlPlane ? " --control-plane" : "";
  const hash = caCertHash(info.ca);
  return `sagong join ${endpointOf(info)}${kind} --token ${token} --discovery-token-ca-cert-hash ${hash}`;
}
