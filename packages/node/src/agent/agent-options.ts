/** A node agent's options and its dependencies: the API, a runtime, a clock and a logger. */
import type { Clock, Logger, MetricsRegistry, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { FlagTexts } from "@sagong/client/controller";
import type { KeyPair } from "@sagong/client/pki";
import type { DockerConfig } from "../images/registry-client/credentials.ts";
import type { RegistrySettings } from "../images/registry-client/registry-settings.ts";
import type { NodeAddOns } from "./add-ons.ts";
import type { KeptLogOptions } from "./logs/kept-logs.ts";
import type { NodeNetworkOptions } from "./network/node-network.ts";
import type { ImageVerification } from "./pod/images/verification-policy.ts";
import type { EvictionOptions } from "./pressure/eviction-manager.ts";
import type { ContainerRuntime } from "./runtime/runtime.ts";
import type { HostProcessPolicy } from "./runtime/runtime-kind.ts";
import type { AgentServerOptions } from "./server/agent-server.ts";
import type { Signals } from "./stats/signals.ts";

export interface NodeAgentOptions extends KeptLogOptions {
  readonly nodeName: string;
  readonly dataDir: string;
  /** Address of this node, on which the agent's server listens. */
  readonly address: string;
  /** Like the kubelet's --node-ip: the node's InternalIPs, one per IP family. Default: `address`. */
  readonly nodeIps?: readonly string[] | undefined;
  /** Port of the agent's server. 0 selects a free port. */
  readonly port: number;
  readonly tls: AgentServerOptions["tls"];
  /**
   * Returns the node's current certificate for requests to other nodes. Default: the certificate of
   * the agent's server, which must then be valid for clients too.
   */
  readonly readClientCertificate?: (() => KeyPair) | undefined;
  /** Address range for pods. If undefined, the cluster assigns the ranges that `network` needs. */
  readonly podCidr?: string;
  /** Set if pods have their own networks. If undefined, they share the machine's network. */
  readonly network?: Pick<NodeNetworkOptions, "hasRoutes" | "encrypt"> | undefined;
  /** Whether containers from images must wait, because the user has not accepted the machine's network. */
  readonly refusesImages?: boolean | undefined;
  readonly labels?: Readonly<Record<string, string>>;
  readonly maxPods?: number;
  /** Host and port of the API server for the pods' variables KUBERNETES_SERVICE_HOST and _PORT. */
  readonly apiServer?: { readonly host: string; readonly port: number };
  /**
   * Like the kubelet's --cluster-dns and --cluster-domain. Default: pods use the DNS servers of the
   * machine.
   */
  readonly clusterDns?: readonly string[] | undefined;
  readonly clusterDomain?: string | undefined;
  readonly agentVersion: string;
  /** The flags that /flagz shows. Default: none. */
  readonly flags?: FlagTexts | undefined;
  /**
   * Like the kubelet's --shutdown-grace-period (KEP-2000): `close` ends all containers within this
   * time. Default: 0, which leaves them running for the next agent.
   */
  readonly shutdownGraceMs?: number;
  /**
   * Like --shutdown-grace-period-critical-pods: the part of the grace period for critical pods,
   * which are stopped last. Default: a quarter.
   */
  readonly shutdownGraceCriticalMs?: number | undefined;
  /** Thresholds for evicting pods when the machine runs short of a resource. */
  readonly eviction?: EvictionOptions;
  /**
   * Selects which images on the node require valid pull credentials. The default matches the
   * kubelet's.
   */
  readonly imageVerification?: ImageVerification | undefined;
  /** Folders in which drivers describe their devices (CDI). Default: /etc/cdi and /var/run/cdi. */
  readonly cdiFolders?: readonly string[] | undefined;
  /**
   * Reads the local user's Docker configuration, which is used to pull pod images. Default: none.
   */
  readonly readDockerConfig?: () => Promise<DockerConfig>;
  /** Mirrors and insecure registries, for images that are used as volumes. */
  readonly registries?: RegistrySettings | undefined;
  /** Whether pods may run as host processes. Default: `allow`. */
  readonly hostProcesses?: HostProcessPolicy | undefined;
  /** Variables such as PATH. Under a container runtime, the image would provide them. */
  readonly hostEnv: Readonly<Record<string, string>>;
}

export interface NodeAgentDependencies {
  readonly client: ObjectClient;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly addOns?: NodeAddOns | undefined;
  /** Registry to which the agent adds its metrics. Default: a new one. */
  readonly metrics?: MetricsRegistry | undefined;
  /** Reads the available resources. By default, they are read from the machine. */
  readonly readSignals?: () => Signals;
}
