/** The settings and the state of a sandbox, which the containers of a pod share. */
import type { ResourceLimits } from "./resource-limits.ts";

export interface PodSandboxConfig {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Absolute path of the folder for the containers' logs. */
  readonly logDirectory: string;
  /** Guaranteed, Burstable or BestEffort. */
  readonly qosClass?: string;
  /** The limits that all of the pod's containers share. */
  readonly limits?: ResourceLimits;
  /** Whether the pod uses the machine's network even if other pods have their own. */
  readonly hostNetwork?: boolean;
  /** Host ports that are forwarded to the pod. Only for pods with their own network. */
  readonly portMappings?: readonly PortMapping[];
  /** The host name. Default: the machine's name. */
  readonly hostname?: string | undefined;
  /** The pod's DNS settings. If undefined, the machine's settings apply. */
  readonly dns?: DnsConfig | undefined;
  /**
   * Whether the first server in `dns` also answers at 127.0.0.11. Only works in networks created by
   * our own runtimes.
   */
  readonly hasDockerDns?: boolean;
  /** Name under which other pods of the namespace may join this pod's network. */
  readonly offersNetwork?: string | undefined;
  /** Name of the network in which the containers run. The pod's own address stays unused. */
  readonly joinsNetwork?: string | undefined;
  /** Handler of the pod's RuntimeClass. Default: the runtime chooses. */
  readonly runtimeHandler?: string | undefined;
  /** Kernel settings for the pod's own namespaces, with the names of sysctl(8). */
  readonly sysctls?: Readonly<Record<string, string>>;
  /** Whether one of the containers is privileged. */
  readonly isPrivileged?: boolean;
  /** Whether the pod sees the machine's processes. */
  readonly hostPid?: boolean;
  /**
   * Whether the pod uses the machine's shared memory and semaphores. Otherwise its containers share
   * their own.
   */
  readonly hostIpc?: boolean;
  /** Whether the containers see each other's processes. */
  readonly sharedPid?: boolean;
  /**
   * The range of host user ids that the pod's own users map to. If undefined, the pod uses the
   * machine's users.
   */
  readonly userNamespace?: IdRange | undefined;
}

/** Settings of resolv.conf(5). */
export interface DnsConfig {
  readonly servers: readonly string[];
  /** Domains that are appended to short names, in this order. */
  readonly searches: readonly string[];
  /** For example `ndots:5`. */
  readonly options: readonly string[];
}

/** Maps `length` user and group ids, starting at 0, to the host ids that start at `hostId`. */
export interface IdRange {
  readonly hostId: number;
  readonly length: number;
}

export interface PortMapping {
  readonly protocol: "tcp" | "udp" | "sctp";
  readonly containerPort: number;
  readonly hostPort: number;
  /** Forwards only connections to this address of the machine. Default: all addresses. */
  readonly hostIP?: string;
}

export interface PodSandbox {
  readonly id: string;
  readonly config: PodSandboxConfig;
  readonly createdAtMs: number;
  /** Empty if the pod uses the machine's network. */
  readonly ip: string;
  /** Addresses of the pod, one per IP family. The first is `ip`. Default: only `ip`. */
  readonly ips?: readonly string[];
  /**
   * False if the sandbox has lost its network, because it was stopped or the machine was restarted.
   * Undefined if this cannot happen.
   */
  readonly isReady?: boolean;
  /**
   * A group that contains only this pod's processes. Set if the runtime runs the processes as
   * several users on the host's file system. This group can access the pod's files, and other users
   * cannot.
   */
  readonly group?: number | undefined;
}
