/**
 * The interface for container runtimes. Its operations are those of the CRI (runtime.v1), so that
 * host processes, containerd and a simulated node are exchangeable. Images have a separate
 * interface (`image-service.ts`). A runtime that does not unpack images reports this in `features`
 * and has no `images`. The arguments and results of the operations are in `model/`.
 */
import type { Duplex } from "node:stream";
import type { EventDetails } from "@sagong/api/extensions";
import type { ImageService } from "./image-service.ts";
import type { ContainerChange, ContainerConfig } from "./model/container-config.ts";
import type { ContainerState, ContainerUsage } from "./model/container-state.ts";
import type {
  AttachRequest,
  ContainerStreams,
  ExecRequest,
  ExecResult,
  RemoteProcess,
} from "./model/container-streams.ts";
import type { PodSandbox, PodSandboxConfig } from "./model/pod-sandbox.ts";
import type { Listener, PortOwner, PortAddress } from "./model/port-holders.ts";
import type { ResourceLimits } from "./model/resource-limits.ts";
import type { PodNetworkSettings } from "./network/cni-config.ts";

/** Features and images for pods whose RuntimeClass names the handler. */
export interface RuntimeHandler {
  readonly features: RuntimeFeatures;
  /** Undefined if images are not unpacked. */
  readonly images?: ImageService;
}

export interface FolderCopy {
  /** A path in the container. If it is no folder, nothing is copied. */
  readonly path: string;
  /** An empty folder of the machine, which also gets the owner and the mode. */
  readonly target: string;
  readonly signal: AbortSignal;
}

/** A container runtime. Its own `features` and `images` apply to pods that name no handler. */
export interface ContainerRuntime extends RuntimeHandler {
  /** Handlers, keyed by name. Undefined if there is only one. */
  readonly handlers?: ReadonlyMap<string, RuntimeHandler>;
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

  /** Copies a folder of an exited container. Undefined if the runtime cannot read its files. */
  copyContainerFolder?(containerId: string, copy: FolderCopy): Promise<void>;

  /** Runs a command beside the container's process, with the same environment. */
  execSync(containerId: string, command: readonly string[], timeoutMs: number): Promise<ExecResult>;

  /**
   * Runs a command with streams for a connected client, without a timeout. Rejects with
   * `RuntimeError` if the command cannot be started.
   */
  exec(containerId: string, request: ExecRequest): Promise<RemoteProcess>;

  /**
   * Connects to the future output of the container's main process. Also connects to the input if
   * it is requested and the container has one. Rejects with `RuntimeError` if the container is not
   * running.
   */
  attach(containerId: string, request: AttachRequest): Promise<ContainerStreams>;

  /** Connects to a port of the pod as if from inside it. Rejects with the system's error. */
  portForward(sandboxId: string, port: number): Promise<Duplex>;

  /**
   * Returns the processes that answer at each of `places`, in the same order. Several processes may
   * share a port. Undefined if the runtime gives each pod its own network, where conflicts are
   * impossible.
   */
  findPortHolders?(places: readonly PortAddress[]): Promise<readonly (readonly PortOwner[])[]>;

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
  updateRuntimeConfig?(config: PodNetworkSettings): Promise<void>;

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
  /**
   * Explains why a runtime that unpacks no images runs only the image `host`, and names the cure.
   * Undefined if the user has chosen processes for all images.
   */
  readonly whyOnlyHostImage?: string | undefined;
  /** Prefix of container ids in a pod's status, for example `containerd` in `containerd://…`. */
  readonly scheme: string;
  /**
   * The securityContext fields that the runtime applies. A container is refused if one of these
   * fields cannot be applied to it.
   */
  readonly securityFields: readonly string[];
  /** Whether pods have their own host name, /etc/hosts and /etc/resolv.conf. */
  readonly hasOwnNames?: boolean;
  /** Whether containers can write to their read-only mounts. */
  readonly ignoresReadOnly?: boolean;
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

/** An error for the container's status. `reason` becomes its waiting reason. */
export class RuntimeError extends Error {
  override readonly name: string = "RuntimeError";
  readonly reason: string;
  /** For the event that reports this error. */
  readonly details: EventDetails | undefined;

  constructor(
    reason: string,
    message: string,
    { details, ...options }: ErrorOptions & { readonly details?: EventDetails | undefined } = {},
  ) {
    super(message, options);
    this.details = details;
    this.reason = reason;
  }
}

export function configError(message: string): RuntimeError {
  return new RuntimeError("CreateContainerConfigError", message);
}
