/**
 * Cluster settings that nodes need. They are stored in the config maps that kubeadm and other tools
 * use: `kubeadm-config` (address ranges) and `kubelet-config` (DNS) in kube-system. Pure.
 */
import { KUBERNETES_YAML, parseKubernetesYaml } from "@sagong/api/codec";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { KUBERNETES_VERSION, recordOrEmpty } from "@sagong/base";
import { stringify } from "yaml";

export interface ClusterSettings {
  /**
   * Comma-separated ranges. Undefined if the cluster has one machine and its pods use the host
   * network.
   */
  readonly podIps: string | undefined;
  readonly serviceIps: string;
  readonly dnsDomain: string;
  /** Addresses of the DNS servers for pods. */
  readonly clusterDns: readonly string[];
  /** Comma-separated ranges for services of type LoadBalancer. Undefined if they get no addresses. */
  readonly loadBalancerIps?: string | undefined;
  /** Additional names and addresses in the certificate of every API server. */
  readonly certSans?: readonly string[] | undefined;
  /** `host:port` of a load balancer in front of the API servers. `toSettingsConfigMaps` gets it separately. */
  readonly loadBalancer?: string | undefined;
}

/** A flag of `sagong controller-manager`. */
const POOL_FLAG = "load-balancer-pool";

/** The reason why machines cannot join a cluster without `podIps`. */
export const HOST_NETWORK =
  "its pods share the network of their machine (--network=host), so other machines cannot reach them; start a cluster with `sagong start --network=pods` and another --data-dir";

export const KUBEADM_CONFIG = { namespace: "kube-system", name: "kubeadm-config" } as const;
export const KUBELET_CONFIG = { namespace: "kube-system", name: "kubelet-config" } as const;

export function toSettingsConfigMaps(
  { podIps, serviceIps, dnsDomain, clusterDns, loadBalancerIps, certSans = [] }: ClusterSettings,
  /** Address of the control plane: `host:port`. */
  controlPlaneEndpoint: string,
): readonly ConfigMap[] {
  const cluster = {
    apiVersion: "kubeadm.k8s.io/v1beta4",
    kind: "ClusterConfiguration",
    clusterName: "kubernetes",
    controlPlaneEndpoint,
    ...(certSans.length === 0 ? {} : { apiServer: { certSANs: certSans } }),
    kubernetesVersion: `v${KUBERNETES_VERSION}`,
    networking: {
      dnsDomain,
      ...(podIps === undefined ? {} : { podSubnet: podIps }),
      serviceSubnet: serviceIps,
    },
    ...(loadBalancerIps === undefined
      ? {}
      : { controllerManager: { extraArgs: [{ name: POOL_FLAG, value: loadBalancerIps }] } }),
  };
  const kubelet = {
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    clusterDNS: clusterDns,
    clusterDomain: dnsDomain,
  };
  return [
    {
      metadata: KUBEADM_CONFIG,
      data: { ClusterConfiguration: stringify(cluster, KUBERNETES_YAML) },
    },
    { metadata: KUBELET_CONFIG, data: { kubelet: stringify(kubelet, KUBERNETES_YAML) } },
  ];
}

/** Throws if the config maps have an unexpected format. */
export function readSettings(kubeadm: ConfigMap, kubelet: ConfigMap): ClusterSettings {
  const cluster = recordOrEmpty(parseKubernetesYaml(kubeadm.data?.["ClusterConfiguration"] ?? ""));
  const networking = recordOrEmpty(cluster["networking"]);
  const { extraArgs } = recordOrEmpty(cluster["controllerManager"]);
  const flags = Array.isArray(extraArgs) ? extraArgs.map(recordOrEmpty) : [];
  const pool = flags.find(({ name }) => name === POOL_FLAG)?.["value"];
  const { clusterDNS = [], clusterDomain } = recordOrEmpty(
    parseKubernetesYaml(kubelet.data?.["kubelet"] ?? ""),
  );
  const { podSubnet, serviceSubnet } = networking;
  const { certSANs } = recordOrEmpty(cluster["apiServer"]);
  if (typeof serviceSubnet !== "string" || !Array.isArray(clusterDNS)) {
    throw new Error(
      "expected networking.serviceSubnet in kubeadm-config and a list clusterDNS in kubelet-config",
    );
  }
  return {
    podIps: typeof podSubnet === "string" && podSubnet !== "" ? podSubnet : undefined,
    serviceIps: serviceSubnet,
    dnsDomain: typeof clusterDomain === "string" ? clusterDomain : "cluster.local",
    clusterDns: clusterDNS.map(String),
    loadBalancerIps: typeof pool === "string" ? pool : undefined,
    ...(Array.isArray(certSANs)
      ? namesOf(certSANs.map(String), cluster["controlPlaneEndpoint"])
      : {}),
  };
}

/**
 * The endpoint counts as a load balancer only if its host is in `certSans`. Otherwise it is the
 * address of one machine.
 */
function namesOf(
  certSans: readonly string[],
  endpoint: unknown,
): Pick<ClusterSettings, "certSans" | "loadBalancer"> {
  if (typeof endpoint !== "string" || !URL.canParse(`https://${endpoint}`)) return { certSans };
  const host = new URL(`https://${endpoint}`).hostname.replace(/^\[|\]$/g, "");
  return certSans.includes(host) ? { certSans, loadBalancer: endpoint } : { certSans };
}
