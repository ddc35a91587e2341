/**
 * The interface for container runtimes. Its operations are those of the CRI (runtime.v1), so that
 * host processes, containerd and a simulated node are exchangeable. Images have a separate
 * interface (`image-service.ts`). A runtime that does not unpack images reports this in `features`
 * and has no `images`.
 */
import type { Duplex, Readable, Writable } from "node:stream";
import type { ImageService } from "./image-service.js";
import type { InterfaceCounters } from "./network-stats.js";

/** Features and images for pods whose RuntimeClass names the handler. */
export interface RuntimeHandler {
  readonly features: RuntimeFeatures;
  /** Undefined if images are not unpacked. */
  readonly images?: ImageService;
}

/** A container runtime. Its own `features` and `images` apply to pods that name no handler. */
export interface ContainerRuntime extends RuntimeHandler {
  /** Handlers, keyed by name. Undefined if there is only one. */
  readonly handlers?: ReadonlyMap<string, RuntimeHandler>;
  /**
   * Fallback handler for pods whose images are unavailable but whose containers name host programs.
   * Undefined if such pods must wait for their images.
   */
  readonly fallbackHandler?: string | undefined;
  version(): Promise<{ readonly name: string; readonly version: string }>;

  /**
   * Reserves the resources that a pod's containers share (a network) and returns the sandbox's id.
   * If the pod's sandbox has lost its network, it is made ready again with the same id.
   */
  runPodSandbox(config: PodSandboxConfig): Promise<string>;
  /** Kills all processes in the sandbox. Its network may be released. Idempotent. */
  stopPodSandbox(sandboxId: string): Promise<void>;
  /** Removes the sandbox and its containers. Idempotent. */
  removePodSandbox(sandboxId: string): Promise<void>;
  listPodSandboxes(): Promise<readonly PodSandbox[]>;

  /**
   * `signal` aborts copying image files into new volumes. The call then rejects with the signal's
   * reason.
   */
  createContainer(
    sandboxId: string,
    config: ContainerConfig,
    signal?: AbortSignal,
  ): Promise<string>;
  /**
   * Starts a container. Rejects with `RuntimeError` if the program cannot be started. The container
   * has then ended with `START_ERROR`.
   */
  startContainer(containerId: string): Promise<void>;
  /**
   * Sends the image's stop signal or SIGTERM, and SIGKILL after `graceMs`. Resolves when the
   * container has exited.
   */
  stopContainer(containerId: string, graceMs: number): Promise<void>;
  removeContainer(containerId: string): Promise<void>;
  /**
   * Changes the limits of a running container and adds annotations. Rejects if the container
   * already uses more memory than the new limit.
   */
  updateContainer(containerId: string, change: ContainerChange): Promise<void>;
  /** Changes the limits that all of a pod's containers share. */
  updatePodSandbox(sandboxId: string, limits: ResourceLimits): Promise<void>;
  listContainers(): Promise<readonly ContainerState[]>;

  /** Returns the resource usage of running containers. Undefined if the runtime cannot measure it. */
  listContainerUsage?(): Promise<readonly ContainerUsage[]>;

  /** Runs a command beside the container's process, with the same environment. */
  execSync(containerId: string, command: readonly string[], timeoutMs: number): Promise<ExecResult>;

  /**
   * Runs a command with streams for a connected client, without a timeout. Rejects with
   * `RuntimeError` if the command cannot be started.
   */
  exec(containerId: string, request: ExecRequest): Promise<RemoteProcess>;

  /**
   * Connects to the future output of the container's main process. Also connects to the input if
   * the container is configured with one. Rejects with `RuntimeError` if the container is not
   * running.
   */
  attach(containerId: string): Promise<ContainerStreams>;

  /** Connects to a port of the pod as if from inside it. Rejects with the system's error. */
  portForward(sandboxId: string, port: number): Promise<Duplex>;

  /**
   * Returns the processes that answer at each of `places`, in the same order. Several processes may
   * share a port. Undefined if the runtime gives each pod its own network, where conflicts are
   * impossible.
   */
  findPortHolders?(places: readonly PortPlace[]): Promise<readonly (readonly PortHolder[])[]>;

  /**
   * Returns the ports on which a pod's processes listen. Undefined if the system does not provide
   * this information.
   */
  findListeners?(sandboxId: string): Promise<readonly Listener[]>;

  /**
   * Returns why the pod network is not ready yet (the CRI's NetworkReady). Undefined if the network
   * is always ready.
   */
  networkNotReadyReason?(): string | undefined;
  /** Sets the node's address ranges for pods, if the cluster assigns them. */
  updateRuntimeConfig?(config: { readonly podCidrs: readonly string[] }): Promise<void>;

  /**
   * Registers a check that must pass before a pod's containers start. `admit` gets the pod's
   * addresses. If it rejects, the sandbox is not created. Undefined if the runtime does not support
   * this.
   */
  onPodAddresses?(admit: PodAdmission): void;

  /**
   * Registers a listener, which gets the sandbox id when a container's state has changed. Returns a
   * function that removes the listener.
   */
  onChange(listener: (sandboxId: string) => void): () => void;
  /**
   * Releases the containers without stopping them. A new runtime on the same root folder finds them
   * again. Running stops and commands reject with `RuntimeError`.
   */
  close(): Promise<void>;
}

export type PodAdmission = (pod: PodSandboxConfig, ips: readonly string[]) => Promise<void>;

export interface RuntimeFeatures {
  /** If false, `image` is only recorded, and `command` starts a program of the machine. */
  readonly unpacksImages: boolean;
  /** Prefix of container ids in a pod's status, for example `containerd` in `containerd://…`. */
  readonly scheme: string;
  /**
   * The securityContext fields that the runtime applies. A container is refused if one of these
   * fields cannot be applied to it.
   */
  readonly securityFields: readonly string[];
  /** Whether pods have their own host name, /etc/hosts and /etc/resolv.conf. */
  readonly hasOwnNames?: boolean;
  /** Explains why limits are not enforced. Undefined if they are enforced. */
  readonly unlimited?: string | undefined;
  /** Whether containers that request no user run as a different user than the agent. */
  readonly hasPodUser?: boolean;
  /** Whether recursive read-only mounts are supported (runc's `rro`). */
  readonly hasRecursiveReadOnlyMounts?: boolean;
  /** Whether pods can have their own user namespace (`hostUsers: false`). */
  readonly hasUserNamespaces?: boolean;
  /** Whether the runtime supports `Mount.copyFromImage` and `ContainerConfig.keepsImageVolumes`. */
  readonly fillsVolumes?: boolean;
}

/** Missing values mean no limit (the CRI's LinuxContainerResources). */
export interface ResourceLimits {
  /** Weight when processor time is scarce: 1024 per requested core. */
  readonly cpuShares?: number;
  /** Limit in thousandths of a core. */
  readonly cpuMilli?: number;
  readonly memoryBytes?: number;
  /**
   * Decides which processes are killed first when the machine is out of memory: from -1000 (never)
   * to 1000 (first).
   */
  readonly oomScoreAdjust?: number;
}

/** Settings of resolv.conf(5). */
export interface DnsConfig {
  readonly servers: readonly string[];
  /** Domains that are appended to short names, in this order. */
  readonly searches: readonly string[];
  /** For example `ndots:5`. */
  readonly options: readonly string[];
}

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

/** The address and port that a client would connect to. */
export interface PortPlace {
  /** The sandbox of the pod that should answer. */
  readonly sandboxId: string;
  /** If undefined, owners of the port on any address are returned. */
  readonly address?: string;
  readonly port: number;
  readonly protocol: "TCP" | "UDP";
}

export interface Listener {
  readonly protocol: "TCP" | "UDP";
  /** `0.0.0.0` and `::` mean all addresses. */
  readonly address: string;
  readonly port: number;
  /** Set if the owner cannot be determined. The port may belong to the pod. */
  readonly isPresumed?: true;
}

export interface PortHolder {
  /** Address to which the socket is bound. `0.0.0.0` and `::` mean all addresses of the machine. */
  readonly address: string;
  /** Undefined if the process belongs to no pod, or the pod cannot be determined. */
  readonly pod: Pick<PodSandboxConfig, "namespace" | "name" | "uid"> | undefined;
  /** Set if the owner cannot be determined and the expected pod is assumed. */
  readonly isPresumed?: true;
  /**
   * Set if the process does not belong to one of this cluster's pods, and the system exposes the
   * process.
   */
  readonly outsider?: Outsider | undefined;
}

/** A process that was not started by a pod of this cluster. */
export interface Outsider {
  readonly pid: number;
  readonly program: string;
  /** Data folder of the node whose pod owns the process. */
  readonly nodeFolder?: string | undefined;
}

export interface Mount {
  readonly containerPath: string;
  readonly hostPath: string;
  /** Only enforced if the runtime isolates file systems. */
  readonly readOnly: boolean;
  /** Whether mounts below this one are read-only too. Needs `hasRecursiveReadOnlyMounts`. */
  readonly isRecursivelyReadOnly?: boolean;
  /** Direction in which later mounts become visible. Default: none. */
  readonly propagation?: "host-to-container" | "bidirectional" | undefined;
  /** Mounts files of an image instead of the machine's. In this case `hostPath` is empty. */
  readonly image?: { readonly id: string; readonly subPath?: string | undefined } | undefined;
  /**
   * Fills an empty volume with the image's files at this path. With `once`, the volume outlives
   * the pod and is not filled again after it was emptied. `if-empty` only applies to a container's
   * first attempt. Needs `fillsVolumes`.
   */
  readonly copyFromImage?: "once" | "if-empty";
}

export interface Device {
  readonly containerPath: string;
  readonly hostPath: string;
  /** Any of `r`, `w` and `m` (mknod). */
  readonly permissions: string;
}

/** Isolation settings of a container. Missing ones have Kubernetes' defaults. */
export interface ContainerSecurity {
  readonly privileged?: boolean | undefined;
  readonly readOnlyRootFilesystem?: boolean | undefined;
  /** Names without the prefix `CAP_`. `ALL` means all capabilities. */
  readonly capabilities?: { readonly add: readonly string[]; readonly drop: readonly string[] };
  readonly seccomp?: SecurityProfile | undefined;
  readonly appArmor?: SecurityProfile | undefined;
  /** Prevents programs from gaining additional permissions (`allowPrivilegeEscalation: false`). */
  readonly noNewPrivileges?: boolean | undefined;
  /** Whether the spec explicitly sets `allowPrivilegeEscalation: true`. */
  readonly mayGainPrivileges?: boolean | undefined;
  /** `Unmasked` makes all of /proc visible. */
  readonly procMount?: "Default" | "Unmasked" | undefined;
}

export type SecurityProfile =
  | { readonly type: "RuntimeDefault" | "Unconfined" }
  /** The absolute path of a seccomp profile, or the name of an AppArmor profile in the kernel. */
  | { readonly type: "Localhost"; readonly name: string };

/** User of a container's processes. The runtime chooses the values that are undefined. */
export interface ContainerUser {
  readonly uid: number | undefined;
  readonly gid: number | undefined;
  /** Whether to refuse the container if it would run as root. */
  readonly nonRoot: boolean;
  /** Supplementary groups. */
  readonly groups?: readonly number[];
  /** Whether to ignore the groups in the image's /etc/group (`supplementalGroupsPolicy: Strict`). */
  readonly hasOnlyTheseGroups?: boolean;
  /**
   * Names to look up in the image's /etc/passwd and /etc/group. A runtime that cannot read these
   * files refuses the container.
   */
  readonly names?: UserNames;
}

export interface UserNames {
  /** Only set if `uid` is not set. */
  readonly user: string | undefined;
  /** Only set if `gid` is not set. */
  readonly group: string | undefined;
  /** Further supplementary groups. */
  readonly groups: readonly string[];
}

/** User and groups of a process. */
export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

export interface ContainerConfig {
  readonly name: string;
  /** Number of previous starts of this container in its pod. */
  readonly attempt: number;
  /** Image name from the pod's spec. */
  readonly image: string;
  /** Id from `ImageService`. Undefined if images are not unpacked. */
  readonly imageId?: string | undefined;
  /**
   * Replaces the image's entry point. If `args` is empty, the image's arguments are dropped too.
   * Empty: the image's command.
   */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly workingDir: string | undefined;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly mounts: readonly Mount[];
  /** Whether the files in a `VOLUME` of the image stay visible below a mount. Needs `fillsVolumes`. */
  readonly keepsImageVolumes?: boolean;
  /** Creation time of the pod. Only set if a mount has `copyFromImage`. */
  readonly podCreatedAtMs?: number;
  /** The pod's /etc/hosts, which replaces the machine's if the runtime has `hasOwnNames`. */
  readonly hostsPath?: string | undefined;
  readonly limits?: ResourceLimits;
  /** Undefined: the runtime's default user. */
  readonly user: ContainerUser | undefined;
  /**
   * Whether clients can attach to the input. With `once`, the input ends with the first client.
   * Default: the input is empty.
   */
  readonly stdin?: "open" | "once" | undefined;
  /** Runs the container on a terminal, if the runtime supports it. */
  readonly tty?: boolean;
  /** Path relative to the sandbox's log folder. */
  readonly logPath: string;
  /** The agent's own data, which the runtime returns unchanged. */
  readonly annotations: Readonly<Record<string, string>>;
  readonly security?: ContainerSecurity;
  readonly devices?: readonly Device[];
  /** Replaces the image's stop signal, for example `SIGQUIT`. Default: the image's, or SIGTERM. */
  readonly stopSignal?: string | undefined;
}

/** The part of a container's configuration that can change while it runs. */
export type ContainerChange = Pick<ContainerConfig, "limits" | "annotations">;

/** Reason and exit code of a container whose program could not be started, as in containerd. */
export const START_ERROR = "StartError";
export const START_ERROR_CODE = 128;

export interface ContainerState {
  readonly id: string;
  readonly sandboxId: string;
  readonly name: string;
  readonly attempt: number;
  readonly image: string;
  /** The image by digest: `name@sha256:…`. Undefined if images are not unpacked. */
  readonly imageRef?: string | undefined;
  readonly phase: "created" | "running" | "exited";
  readonly createdAtMs: number;
  readonly startedAtMs: number | undefined;
  readonly finishedAtMs: number | undefined;
  /** Set when exited. 128 + signal if a signal ended the process. */
  readonly exitCode: number | undefined;
  /** Set when exited: `Completed`, `Error`, `OOMKilled`, `ContainerStatusUnknown`, … */
  readonly reason: string | undefined;
  readonly message: string | undefined;
  /** User of the container's processes. Undefined if unknown. */
  readonly user?: ProcessUser | undefined;
  /**
   * Folder with the files that the container has written outside of volumes. Undefined if it is not
   * accessible.
   */
  readonly writableFolder?: string;
  /** Absolute path of the CRI log file. */
  readonly logPath: string;
  readonly annotations: Readonly<Record<string, string>>;
}

export interface ContainerUsage {
  readonly id: string;
  readonly startedAtMs: number;
  /** Total of all cores since the start. */
  readonly cpuSeconds: number;
  /** Working set, without cached files that the kernel can free at once. */
  readonly memoryBytes: number;
  /** Anonymous memory. */
  readonly residentBytes?: number | undefined;
  readonly cacheBytes?: number | undefined;
  /** Undefined without a CPU limit. */
  readonly throttling?: CpuThrottling | undefined;
  /** Undefined if the pod shares the machine's network. */
  readonly interfaces?: readonly InterfaceCounters[] | undefined;
}

/** Enforcement of a CPU limit since the container started. */
export interface CpuThrottling {
  readonly periods: number;
  readonly throttledPeriods: number;
  readonly throttledSeconds: number;
}

export interface ExecResult {
  readonly exitCode: number;
  /** At most 16 KiB. The same applies to `stderr`. */
  readonly stdout: string;
  readonly stderr: string;
  readonly timedOut: boolean;
}

export interface ExecRequest {
  readonly command: readonly string[];
  /** If false, the input is empty. */
  readonly stdin: boolean;
  /** Whether to use a terminal, which has a size and a single output stream. */
  readonly tty: boolean;
}

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/** A process's streams for a remote client. The process blocks if its output is not read. */
export interface ContainerStreams {
  readonly stdin: Writable | undefined;
  /** Ends when the process ends. */
  readonly stdout: Readable;
  /** Undefined if the command has a terminal. */
  readonly stderr: Readable | undefined;
  /** Has no effect without a terminal. */
  resize(size: TerminalSize): void;
  /** Closes the streams. A command of `exec` then ends, with all processes that it has started. */
  close(): void;
}

export interface RemoteProcess extends ContainerStreams {
  /**
   * Resolves with the exit code when the process has ended. The streams may still contain output.
   * Rejects with `RuntimeError` if the process could not be started and this was not reported
   * earlier.
   */
  readonly exited: Promise<number>;
}

/** An error for the container's status. `reason` becomes its waiting reason. */
export class RuntimeError extends Error {
  override readonly name: string = "RuntimeError";
  readonly reason: string;

  constructor(reason: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}
