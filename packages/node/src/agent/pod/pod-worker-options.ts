/** The options and dependencies of a pod's worker. */
import type { Stored } from "@sagong/api";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import type { Clock, Logger } from "@sagong/base";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import type { Refusal } from "./admit-pod.ts";
import type { ImagePuller } from "./images/image-puller.ts";
import type { NodeContext, PodDevices, PodSources } from "./node-context.ts";
import type { PodEvent } from "./pod-event.ts";
import type { PortWatch } from "./ports/port-watch.ts";
import type { ProbeMetrics } from "./probes/probe-metrics.ts";
import type { PendingResize } from "./resize/pod-allocation.ts";
import type { UserRanges } from "./user-ranges.ts";

export interface PodWorkerOptions {
  /** The pod's folder, for volumes. */
  readonly podDir: string;
  /** Folder for the containers' logs. */
  readonly logDir: string;
  readonly node: NodeContext;
  /** Explains why the node refuses the pod. A refused pod fails without running. */
  readonly refusal?: Refusal | undefined;
}

export interface PodWorkerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly sources: PodSources;
  readonly ports: PortWatch;
  readonly puller: ImagePuller;
  readonly users: UserRanges;
  readonly probeCounts: ProbeMetrics;
  /** Undefined if pods get no devices. */
  readonly devices?: PodDevices | undefined;
  readonly event: (pod: Pod, event: PodEvent) => void;
  /**
   * Returns why the requested resources are not available now, or undefined if they are available.
   */
  readonly admitResize: (pod: Pod) => PendingResize | undefined;
  /** Called with the status after each pass, even if nothing has changed. */
  readonly onStatus: (pod: Stored<Pod>, status: PodStatus) => void;
  /** Called once, after the pod has ended and is cleaned up. The API object may then be deleted. */
  readonly onFinished: (pod: Pod) => void;
}
