/** The options of `sagong start`, and their validation. */
import type { SimulatedNodeSettings } from "@sagong/controllers/simulated-nodes";
import type { RequestedRuntime } from "@sagong/node/runtime";
import type { Transport } from "@sagong/rpc";
import type { NetworkRecord } from "./network.ts";
import { simulatedNodesError } from "./simulated-nodes.ts";

/**
 * `userspace`: a process that listens at the services' addresses. `nftables`: the kernel's packet
 * filter. `none`: services do not work.
 */
export const PROXY_MODES = ["userspace", "nftables", "none"] as const;
export type ProxyMode = (typeof PROXY_MODES)[number];

export interface ClusterOptions {
  /** Absolute path. */
  readonly dataDir: string;
  /** Number of store members: 1, 3 or 5. */
  readonly members: number;
  /** Whether the members run without Kubernetes, and so without certificates. */
  readonly isStoreOnly?: boolean | undefined;
  /** Number of node agents. */
  readonly nodes: number;
  /** Default: none. */
  readonly simulatedNodes?: SimulatedNodeSettings | undefined;
  /** Added to every default port. */
  readonly portOffset: number;
  /** Whether store members that have lost their folder get their data back from the other members. */
  readonly refillMembers?: boolean | undefined;
  /** Whether the folder contains the data of every member. False for a new cluster. */
  readonly hasRun?: boolean | undefined;
  /** Method that forwards connections from services to pods. Default: depends on the network. */
  readonly proxyMode?: ProxyMode | undefined;
  /** The network that the folder was created with; undefined for folders of version 0.1.0. */
  readonly network?: NetworkRecord | undefined;
  /** Whether nodes run no container, because pods have no networks and the user has not accepted that. */
  readonly refusesImages?: boolean | undefined;
  /** Whether this user may not listen at port 53. Pods on this machine's network then use its DNS servers. */
  readonly lacksLowPorts?: boolean | undefined;
  /** The address at which pods that have their own network reach this machine. */
  readonly advertiseAddress?: string | undefined;
  /**
   * Whether the components run in their own network namespace. Rootless pod networks require this.
   */
  readonly isInNamespace?: boolean | undefined;
  /** API versions and resources to serve: kube-apiserver's --runtime-config. */
  readonly runtimeConfig?: string | undefined;
  /** The Kubernetes release whose APIs are served, such as `1.34`. Default: the newest. */
  readonly emulatedVersion?: string | undefined;
  /** Additional flags of `sagong apiserver`, if the server runs in its own process. */
  readonly apiServerArgs?: readonly string[] | undefined;
  /** Absolute path of a KubeSchedulerConfiguration file. */
  readonly schedulerConfig?: string | undefined;
  /** Retention time of past object states. Default: one day. */
  readonly historyMs?: number | undefined;
  /** Default: depends on what the machine supports. */
  readonly containerRuntime?: RequestedRuntime | undefined;
  /** Transport for gRPC and HTTP/2, between the components and to clients. Default: Sagong's own. */
  readonly transport?: Transport | undefined;
}

/** An error that the user can fix. The message is one sentence that says what to do; no stack trace is printed. */
export class ClusterError extends Error {
  override readonly name: string = "ClusterError";
}

const MEMBER_COUNTS = [1, 3, 5];
/** Each node agent needs a port (10250 or higher) and a /16 range between 127.64 and 127.255. */
const NODES_MAX = 100;
export const PORT_OFFSET_MAX = 50_000;

/** Throws `ClusterError` naming the flag, its value and what was expected. */
export function checkClusterOptions(
  options: Pick<ClusterOptions, "members" | "nodes" | "simulatedNodes" | "portOffset">,
): void {
  if (!MEMBER_COUNTS.includes(options.members)) {
    throw new ClusterError(`--members ${options.members}: expected 1, 3 or 5`);
  }
  checkIntegerFlag("--nodes", options.nodes, NODES_MAX);
  checkIntegerFlag("--port-offset", options.portOffset, PORT_OFFSET_MAX);
  const refusal = simulatedNodesError(options.simulatedNodes ?? { count: 0 });
  if (refusal !== undefined) throw new ClusterError(refusal);
}

export function isNodeCount(value: unknown): value is number {
  return typeof value === "number" && isIntegerUpTo(value, NODES_MAX);
}

function isIntegerUpTo(value: number, max: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= max;
}

function checkIntegerFlag(flag: string, value: number, max: number): void {
  if (!isIntegerUpTo(value, max)) {
    const shown = typeof value === "number" ? value : JSON.stringify(value);
    throw new ClusterError(`${flag} ${shown}: expected a whole number from 0 to ${max}`);
  }
}

/** The flags that protect a machine in a public network. An omitted flag keeps its last value. */
export interface Protection {
  readonly firewall?: boolean | undefined;
  readonly firewallAllow?: readonly string[] | undefined;
  readonly encrypt?: boolean | undefined;
}
