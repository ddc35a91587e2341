/** The state of a container and its use of resources, as a runtime reports them. */
import type { InterfaceCounters } from "../network-stats.ts";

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

/** Reason and exit code of a container whose program could not be started, as in containerd. */
export const START_ERROR = "StartError";
export const START_ERROR_CODE = 128;

/** User and groups of a process. */
export interface ProcessUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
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
