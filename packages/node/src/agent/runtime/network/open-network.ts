import { join } from "node:path";
import type { ProcessUser } from "../model/container-state.ts";
import { CniNetwork, type CniNetworkDependencies, type CniNetworkOptions } from "./cni-network.ts";
import { LoopbackNetwork } from "./loopback-network.ts";
import type { PodNetwork } from "./pod-network.ts";

/**
 * Configuration and program folders of CNI plug-ins, like --cni-conf-dir and --cni-bin-dir of the
 * kubelet's runtimes.
 */
export type PodNetworkOptions = Pick<CniNetworkOptions, "confDir" | "binDirs">;

export interface OpenNetworkOptions {
  /** The runtime's folder. With several runtimes, this is the first runtime's folder. */
  readonly rootDir: string;
  /** A /16 range that no other agent on this machine uses. See loopback-addresses.ts. */
  readonly podCidr?: string | undefined;
  /**
   * If set, pods have their own networks. Default: pods share the machine's network and get
   * addresses of `podCidr`.
   */
  readonly network?: PodNetworkOptions | undefined;
  /** Set if the agent is in a user namespace, where it cannot write to /run. */
  readonly hostUser?: ProcessUser | undefined;
}

export function openPodNetwork(
  { rootDir, podCidr = "", network, hostUser }: OpenNetworkOptions,
  dependencies: CniNetworkDependencies,
): PodNetwork {
  if (!network) return new LoopbackNetwork(podCidr);
  const dataDir = join(rootDir, "network");
  const namespaceDir = hostUser && join(dataDir, "namespaces");
  return new CniNetwork({ ...network, dataDir, namespaceDir }, dependencies);
}
