/**
 * The config map `cluster-info` in kube-public. As in kubeadm, it tells machines that have only a
 * bootstrap token the cluster's address and CA. Pure.
 */
import { createHash, timingSafeEqual, X509Certificate } from "node:crypto";
import { parseKubernetesYaml } from "@sagong/api/codec";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";
import { type BootstrapToken, clusterInfoSignature } from "@sagong/client/pki";
import { stringify } from "yaml";

export const CLUSTER_INFO = { namespace: "kube-public", name: "cluster-info" } as const;

export interface ClusterInfo {
  /** For example https://host:port. */
  readonly server: string;
  /** The CA certificate in PEM format. */
  readonly ca: string;
}

/**
 * Returns the cluster's `host:port`. `URL.host` would omit port 443, but `sagong join` defaults to
 * a different port.
 */
export function endpointOf({ server }: Pick<ClusterInfo, "server">): string {
  const { hostname, port } = new URL(server);
  return `${hostname}:${port || 443}`;
}

const CONTENT = "kubeconfig";

/** Uses the format of kubeadm, in which the cluster has an empty name. */
export function toClusterInfoConfigMap({ server, ca }: ClusterInfo): ConfigMap {
  const cluster = { "certificate-authority-data": Buffer.from(ca).toString("base64"), server };
  const kubeconfig = stringify({
    apiVersion: "v1",
    clusters: [{ cluster, name: "" }],
    contexts: null,
    "current-context": "",
    kind: "Config",
    preferences: {},
    users: null,
  });
  return { metadata: CLUSTER_INFO, data: { [CONTENT]: kubeconfig } };
}

/** Undefined if the config map contains no valid cluster. */
export function readClusterInfo({ data = {} }: ConfigMap): ClusterInfo | undefined {
  const file: unknown = parseKubernetesYaml(data[CONTENT] ?? "");
  // `field` checks the type at each step.
  const clusters = field(file, "clusters");
  const cluster = field(Array.isArray(clusters) ? clusters[0] : undefined, "cluster");
  const server = field(cluster, "server");
  const ca = field(cluster, "certificate-authority-data");
  if (typeof server !== "string" || typeof ca !== "string") return undefined;
  return { server: server.replace(/\/+$/, ""), ca: Buffer.from(ca, "base64").toString("utf8") };
}

function field(value: unknown, name: string): unknown {
  return isRecord(value) ? value[name] : undefined;
}

/** Verifies the signature. Returns `unsigned` if there is no signature for this token's id. */
export function checkSignature(
  { data = {} }: ConfigMap,
  token: BootstrapToken,
): "right" | "wrong" | "unsigned" {
  const found = data[`jws-kubeconfig-${token.id}`];
  if (found === undefined) return "unsigned";
  const wanted = Buffer.from(clusterInfoSignature(data[CONTENT] ?? "", token));
  const given = Buffer.from(found);
  return wanted.length === given.length && timingSafeEqual(wanted, given) ? "right" : "wrong";
}

/**
 * The value for kubeadm's --discovery-token-ca-cert-hash: the hash of the CA's public key. The key
 * stays the same when the certificate is renewed.
 */
export function caCertHash(ca: string): string {
  const key = new X509Certificate(ca).publicKey.export({ type: "spki", format: "der" });
  return `sha256:${createHash("sha256").update(key).digest("hex")}`;
}
