/**
 * The interface for pod networks. There are two kinds: an address on the machine's own network
 * (`loopback-network.ts`), or a network namespace with its own addresses (`cni-network.ts`).
 */
import type { Duplex } from "node:stream";
import type { PodSandboxConfig } from "../model/pod-sandbox.ts";
import type { PodNetworkSettings } from "./cni-config.ts";

export interface SandboxNetworkRequest {
  /** Id of the pod's sandbox. */
  readonly id: string;
  /** Absolute path of the sandbox's folder. The next agent finds records there. */
  readonly folder: string;
  readonly config: PodSandboxConfig;
  /** Path of the user namespace that owns the pod's network. Default: the machine's. */
  readonly userNamespace?: string | undefined;
}

export interface PodNetwork {
  /**
   * Whether a pod has a network only while one of its containers runs. If so, the pod may get a
   * different address later.
   */
  readonly isForRunning: boolean;
  /** Explains why the pod network is not ready yet. Undefined if it is ready. */
  readonly obstacle: string | undefined;
  /**
   * Must be called first. Rejects if the machine does not meet the requirements. The message
   * explains how to correct this.
   */
  open(): Promise<void>;
  /** Sets the node's address ranges for pods, after the cluster has assigned them. */
  useRanges(settings: PodNetworkSettings): void;
  /** Connects a pod and returns its addresses. Empty if it uses the machine's network. */
  attach(pod: SandboxNetworkRequest): Promise<readonly string[]>;
  /** Whether a pod that a previous agent has connected is still connected. */
  resume(pod: SandboxNetworkRequest, ips: readonly string[]): Promise<boolean>;
  /** Removes networks of sandboxes whose folders were deleted. */
  endOthers(ids: ReadonlySet<string>): Promise<void>;
  /** Releases the network of a pod, even if it is incomplete. Idempotent. */
  detach(pod: SandboxNetworkRequest, ips: readonly string[]): Promise<void>;
  /** Returns a command that runs `command` in the pod's network. */
  wrapCommand(pod: SandboxNetworkRequest, command: readonly string[]): readonly string[];
  /** Path of the pod's network namespace. Undefined if it uses the machine's network. */
  namespace(pod: SandboxNetworkRequest): string | undefined;
  /**
   * Connects to a port of a pod. Undefined if pods share the machine's network, because another pod
   * could answer there.
   */
  readonly connect?: (
    pod: SandboxNetworkRequest,
    ips: readonly string[],
    port: number,
  ) => Promise<Duplex>;
  /** Called when the agent closes. The pods in `left` have no running containers. */
  close(left: readonly SandboxNetworkRequest[]): Promise<void>;
}
