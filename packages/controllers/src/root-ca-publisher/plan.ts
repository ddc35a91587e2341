/**
 * The config map with the CA certificate that pods use to verify the API server
 * (kube-controller-manager's root-ca-certificate-publisher).
 */
import { ROOT_CA_NAME } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ConfigMap } from "@sagong/api/gen/core-v1";

const DESCRIPTION = "kubernetes.io/description";
const TEXT =
  "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

/**
 * The config map to write. Undefined if the existing one is correct. Its other metadata does not
 * matter.
 */
export function planRootCa(
  namespace: string,
  known: ConfigMap | undefined,
  rootCa: string,
): ConfigMap | undefined {
  const data = { "ca.crt": rootCa };
  const { metadata = { name: ROOT_CA_NAME, namespace } } = known ?? {};
  const description = metadata.annotations?.[DESCRIPTION];
  if (known && equalTrees(known.data ?? {}, data) && description) return undefined;
  const annotations = { ...metadata.annotations, [DESCRIPTION]: TEXT };
  return { ...known, metadata: { ...metadata, annotations }, data };
}
