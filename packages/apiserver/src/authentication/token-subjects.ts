/**
 * Checks the objects that a service account token depends on. The token stays valid while its
 * account and its bound object exist and keep their uids (k8s.io/kubernetes
 * pkg/serviceaccount/claims.go).
 */
import {
  ifFound,
  type KubeObject,
  NODES,
  PODS,
  type Resource,
  SECRETS,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import type { ObjectClient } from "@sagong/client";
import type { NamedUid, TokenClaims } from "@sagong/client/pki";
import { AuthenticationError } from "./authenticator.ts";

/**
 * Tokens stay valid for this long after their object's deletion timestamp, so that a pod can finish
 * its work.
 */
const LEEWAY_MS = 60_000;

/** Rejects with `AuthenticationError`, with Kubernetes' text. */
export async function checkBoundObjects(
  { "kubernetes.io": claims }: TokenClaims,
  { client, nowMs }: { readonly client: ObjectClient; readonly nowMs: number },
): Promise<void> {
  const { namespace, serviceaccount, pod, secret, node } = claims;
  const held: readonly (readonly [string, Resource, Partial<NamedUid> | undefined])[] = [
    ["service account", SERVICE_ACCOUNTS, serviceaccount],
    ["secret", SECRETS, secret],
    ["pod", PODS, pod],
    // A token that is bound to a pod also names the pod's node, but is not bound to it.
    ["node", NODES, pod ? undefined : node],
  ];
  for (const [what, resource, bound] of held) {
    if (!bound) continue;
    const { name = "", uid = "" } = bound;
    const found = await find(client, resource, { name, namespace });
    const { metadata } = found ?? {};
    const goneMs = Date.parse(metadata?.deletionTimestamp ?? "");
    if (!metadata || goneMs < nowMs - LEEWAY_MS)
      throw new AuthenticationError(
        resource === SERVICE_ACCOUNTS
          ? `service account ${namespace}/${name} has been deleted`
          : "service account token has been invalidated",
      );
    if (metadata.uid !== uid) {
      const claim = what === "service account" ? "claim" : `service account ${what} ref claim`;
      throw new AuthenticationError(
        `${what} UID (${metadata.uid}) does not match ${claim} (${uid})`,
      );
    }
  }
}

function find(
  client: ObjectClient,
  resource: Resource,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): Promise<KubeObject | undefined> {
  const key = { name, namespace: resource.namespaced ? namespace : undefined };
  return ifFound(client.get(resource, key));
}
