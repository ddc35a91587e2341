/**
 * Signs the public config map `cluster-info` with each bootstrap token, so that a client that has
 * the token can trust the content (kube-controller-manager's bootstrap-signer).
 */
import { equalTrees } from "@sagong/api/codec";
import type { ConfigMap, Secret } from "@sagong/api/gen/core-v1";
import { clusterInfoSignature, usableToken } from "@sagong/client/pki";

const CONTENT = "kubeconfig";
const PREFIX = "jws-kubeconfig-";

/**
 * The data that the config map should have. Undefined if the data is already correct or there is
 * nothing to sign.
 */
export function planSignatures(
  { data = {} }: ConfigMap,
  secrets: readonly Secret[],
  nowMs: number,
): ConfigMap["data"] {
  const content = data[CONTENT];
  if (content === undefined) return undefined;
  const others = Object.entries(data).filter(([key]) => !key.startsWith(PREFIX));
  const signatures = secrets.flatMap((secret) => {
    const token = usableToken(secret, "signing", nowMs);
    return token ? [[`${PREFIX}${token.id}`, clusterInfoSignature(content, token)] as const] : [];
  });
  const wanted = Object.fromEntries([...others, ...signatures]);
  return equalTrees(wanted, data) ? undefined : wanted;
}
