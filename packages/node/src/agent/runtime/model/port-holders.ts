/** Questions and answers about the processes that listen on a port. */
import type { PodSandboxConfig } from "./pod-sandbox.ts";

/** The address and port that a client would connect to. */
export interface PortAddress {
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

export interface PortOwner {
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
  readonly outsider?: ExternalProcess | undefined;
}

/** A process that was not started by a pod of this cluster. */
export interface ExternalProcess {
  readonly pid: number;
  readonly program: string;
  /** Data folder of the node whose pod owns the process. */
  readonly nodeFolder?: string | undefined;
}
