/**
 * Ports, folders and names of a local cluster. A pure function of the options, so that the
 * supervisor, the single process and the printed summary always agree.
 *
 *   <data-dir>/cluster.json      number of members, network and other properties that never change
 *   <data-dir>/kubeconfig        admin access
 *   <data-dir>/env               the same and the store's endpoints, as shell variables
 *   <data-dir>/pki/              the cluster's CA and certificates
 *   <data-dir>/pki/etcd/         the store's CA and certificates
 *   <data-dir>/<member>/         data of a store member    (store-1 …)
 *   <data-dir>/<node>/           data of a node agent      (node-1 …)
 *   <data-dir>/log/<part>.log    output of each process
 */
import { join } from "node:path";
import type { RequestedRuntime } from "@sagong/node/runtime";
import { DEFAULT_TRANSPORT, type Transport } from "@sagong/rpc";
import { dnsServiceIp, legacyNetwork, loopbackOctet, podsReachServices } from "./network.ts";
import type { ClusterOptions, Protection, ProxyMode } from "./options.ts";
import { componentPorts, memberPorts, nodePort } from "./ports.ts";

export interface MemberLayout {
  readonly name: string;
  readonly dataDir: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /**
   * Plain HTTP URL for all clients. Shares its port with `secureClientUrl`. Guarded keys are
   * accessible only through `secureClientUrl`.
   */
  readonly clientUrl: string;
  readonly secureClientUrl: string;
  readonly peerUrl: string;
  /** Set only if the store spans several machines. */
  readonly outer?: ExternalMember | undefined;
}

/** Name and address of a member for other machines. */
export interface ExternalMember {
  readonly name: string;
  /** Open to clients that have a certificate of the store's CA. */
  readonly clientUrl: string;
  /** Serves metrics without a certificate. */
  readonly metricsUrl: string;
}

export interface NodeLayout {
  readonly name: string;
  readonly dataDir: string;
  readonly port: number;
  /** Undefined if the cluster assigns the range. */
  readonly podCidr: string | undefined;
}

export interface ClusterLayout {
  readonly dataDir: string;
  /** Name of this machine, if the control plane spans several. */
  readonly machine?: string | undefined;
  /** See `ClusterOptions`. */
  readonly isStoreOnly?: boolean | undefined;
  readonly protection?: Protection | undefined;
  /** Whether the cluster can be started again. If not, the store is in memory and the system chooses the ports. */
  readonly isKept: boolean;
  /**
   * Whether every member has had data here. If a member returns without data, the other members
   * detect that.
   */
  readonly hasRun: boolean;
  readonly pkiDir: string;
  /** Folder of the store's certificates. */
  readonly storePkiDir: string;
  readonly logDir: string;
  readonly kubeconfig: string;
  readonly members: readonly MemberLayout[];
  /** Number of processes that replace the one member of a temporary cluster, for tests with faults. */
  readonly memberProcesses?: number | undefined;
  /** `name=peerUrl,…`, the format of etcd's --initial-cluster. */
  readonly initialCluster: string;
  readonly apiPort: number;
  /**
   * 6443 plus the offset, if that differs from `apiPort`. The API server also listens on this port
   * if the port is free.
   */
  readonly extraApiPort?: number | undefined;
  readonly objectPort: number;
  /** HTTPS ports for health and metrics of the controller manager and the scheduler. */
  readonly controllerManagerPort: number;
  readonly schedulerPort: number;
  /** DNS port (UDP and TCP) that resolves service and pod names. */
  readonly dnsPort: number;
  /** Address on which components serve their metrics. DNS uses `address`. */
  readonly metricsHost: string;
  /** Metrics of the DNS server. */
  readonly dnsMetricsPort: number;
  /** Service address of the DNS server, on port 53. Undefined if there is no service proxy. */
  readonly dnsServiceIp: string | undefined;
  /** DNS server that pods use. If undefined, pods use this machine's DNS server. */
  readonly podDns: string | undefined;
  /** HTTP and HTTPS for ingresses and gateways. The cluster also starts if one of these ports is in use. */
  readonly ingressPorts: { readonly http: number; readonly https: number };
  /** Addresses at which the ingress also answers on ports 80 and 443. Default: none. */
  readonly publicHosts?: readonly string[] | undefined;
  /** Metrics of the service proxy. */
  readonly proxyPort: number;
  readonly apiUrl: string;
  readonly objectUrl: string;
  readonly nodes: readonly NodeLayout[];
  readonly simulatedNodes?: ClusterOptions["simulatedNodes"];
  /** The API server's --service-cluster-ip-range. */
  readonly serviceIps: string;
  /** Address at which pods and users reach the components that serve them. */
  readonly address: string;
  /** Whether the components run in a network namespace of their own. `address` then exists only there. */
  readonly isInNamespace?: boolean | undefined;
  /** Range from which nodes get their pod ranges. Undefined if pods share this machine's network. */
  readonly podIps: string | undefined;
  /** See `ClusterOptions`. */
  readonly refusesImages?: boolean | undefined;
  /** Address pool for services of type LoadBalancer. */
  readonly loadBalancerIps: string;
  readonly proxyMode: ProxyMode;
  readonly transport: Transport;
  readonly runtimeConfig: string | undefined;
  readonly emulatedVersion?: string | undefined;
  readonly apiServerArgs: readonly string[];
  /** Additional names and addresses in the API server's certificate. */
  readonly certSans: readonly string[];
  /** `host:port` of a load balancer in front of the API servers. Undefined: machines join at `address`. */
  readonly controlPlaneEndpoint?: string | undefined;
  /**
   * File with metrics about automatic backups, which the API server exposes. Undefined if there are
   * no backups.
   */
  readonly metricsFile?: string | undefined;
  readonly schedulerConfig: string | undefined;
  readonly historyMs: number | undefined;
  readonly containerRuntime: RequestedRuntime;
}

export const HOST = "127.0.0.1";

export function clusterLayout(options: ClusterOptions): ClusterLayout {
  const { dataDir, portOffset, runtimeConfig, emulatedVersion, schedulerConfig } = options;
  const members = Array.from({ length: options.members }, (_, i): MemberLayout => {
    const { clientPort, peerPort } = memberPorts(i, portOffset);
    return {
      name: `store-${i + 1}`,
      dataDir: join(dataDir, `store-${i + 1}`),
      clientPort,
      peerPort,
      clientUrl: `http://${HOST}:${clientPort}`,
      secureClientUrl: `https://${HOST}:${clientPort}`,
      peerUrl: `${options.isStoreOnly ? "http" : "https"}://${HOST}:${peerPort}`,
    };
  });
  const network = options.network ?? legacyNetwork(portOffset);
  const { isSpread = false } = network;
  const ports = componentPorts({ portOffset, isSpread });
  const { apiPort, objectPort } = ports;
  const firstOctet = loopbackOctet(portOffset, isSpread);
  const dnsIp = options.proxyMode === "none" ? undefined : dnsServiceIp(network.serviceIps);
  return {
    dataDir,
    isStoreOnly: options.isStoreOnly,
    isKept: true,
    hasRun: options.hasRun === true,
    transport: options.transport ?? DEFAULT_TRANSPORT,
    runtimeConfig,
    emulatedVersion,
    apiServerArgs: options.apiServerArgs ?? [],
    certSans: [],
    schedulerConfig,
    historyMs: options.historyMs,
    containerRuntime: options.containerRuntime ?? { kind: "auto" },
    pkiDir: join(dataDir, "pki"),
    storePkiDir: join(dataDir, "pki", "etcd"),
    logDir: join(dataDir, "log"),
    kubeconfig: join(dataDir, "kubeconfig"),
    members,
    initialCluster: members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(","),
    ...ports,
    metricsHost: HOST,
    dnsServiceIp: dnsIp,
    podDns: podsReachServices(network) && !options.lacksLowPorts ? dnsIp : undefined,
    apiUrl: `https://${HOST}:${apiPort}`,
    objectUrl: `https://${HOST}:${objectPort}`,
    nodes: Array.from({ length: options.nodes }, (_, i) => ({
      name: `node-${i + 1}`,
      dataDir: join(dataDir, `node-${i + 1}`),
      port: nodePort(i, portOffset),
      podCidr: network.kind === "host" ? `127.${firstOctet + i}.0.0/16` : undefined,
    })),
    simulatedNodes: options.simulatedNodes,
    address: network.kind === "host" ? HOST : (options.advertiseAddress ?? HOST),
    isInNamespace: options.isInNamespace,
    podIps: network.podIps,
    refusesImages: options.refusesImages,
    serviceIps: network.serviceIps,
    loadBalancerIps: network.loadBalancerIps,
    // Change the machine's packet filter only for a network that needs it.
    proxyMode: options.proxyMode ?? (network.kind === "host" ? "userspace" : "nftables"),
  };
}

/** Data folder of a node of a local cluster. Undefined if the node has joined from elsewhere. */
export function nodeFolder(dataDir: string, nodeName: string): string | undefined {
  return /^node-\d+$/.test(nodeName) ? join(dataDir, nodeName) : undefined;
}

export interface TemporaryOptions extends Pick<
  ClusterOptions,
  "runtimeConfig" | "emulatedVersion" | "network" | "containerRuntime"
> {
  /** One range for each node. */
  readonly podCidrs: readonly string[];
}

/**
 * Layout of a temporary cluster with one member, which ends with its process. Services have
 * addresses and DNS names only if `network` is given.
 */
export function temporaryLayout(
  dataDir: string,
  {
    podCidrs,
    runtimeConfig,
    emulatedVersion,
    network,
    containerRuntime = { kind: "process" },
  }: TemporaryOptions,
): ClusterLayout {
  const nodes = podCidrs.length;
  const settled = clusterLayout({
    dataDir,
    members: 1,
    nodes,
    portOffset: 0,
    runtimeConfig,
    emulatedVersion,
    network,
    proxyMode: network ? "userspace" : "none",
    containerRuntime,
  });
  const [plain, secure] = [`http://${HOST}:0`, `https://${HOST}:0`];
  const urls = { clientUrl: plain, secureClientUrl: secure, peerUrl: plain };
  const ports = { clientPort: 0, peerPort: 0, ...urls };
  const members = settled.members.map((member) => ({ ...member, ...ports }));
  return {
    ...settled,
    isKept: false,
    members,
    initialCluster: members.map(({ name }) => `${name}=${plain}`).join(","),
    apiPort: 0,
    apiUrl: `https://${HOST}:0`,
    objectPort: 0,
    controllerManagerPort: 0,
    schedulerPort: 0,
    dnsPort: 0,
    dnsMetricsPort: 0,
    ingressPorts: { http: 0, https: 0 },
    proxyPort: 0,
    objectUrl: `https://${HOST}:0`,
    nodes: podCidrs.map((podCidr, i) => ({
      name: `node-${i + 1}`,
      dataDir: join(dataDir, `node-${i + 1}`),
      port: 0,
      podCidr,
    })),
  };
}

/** Addresses on which the store's members listen. */
export function storeAddresses({ machine, address }: ClusterLayout): readonly string[] {
  return machine === undefined ? [HOST] : [HOST, address];
}

/** Address at which programs of this machine reach DNS and the nodes. */
export function addressOnMachine({ address, isInNamespace }: ClusterLayout): string {
  return isInNamespace ? HOST : address;
}
