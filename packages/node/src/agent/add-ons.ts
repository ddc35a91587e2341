/** The program's additions to a node agent. Without them, the agent knows Kubernetes alone. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Node, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { NodeClient } from "@sagong/client/agent";
import type { EventRecorder } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { Clock, Logger, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { PodRules } from "./pod/pod-rules.ts";
import type { ContainerRuntime } from "./runtime/runtime.ts";

export interface NodeAddOns {
  readonly podRules?: PodRules;
  /** Called after the folder of a local volume was deleted, to remove files beside it. */
  readonly onVolumeRemoved?: (folder: string) => void;
  /** Opens each service by its route on the agent's server, in the form of `AGENT_ROUTES`. */
  readonly services?: Readonly<Record<string, (agent: AgentContext) => NodeService>>;
}

export interface NodeService {
  /** Answers a request that the agent has authorized. */
  serve(request: IncomingMessage, response: ServerResponse): Promise<void>;
  /** A path that every node of the cluster may call. */
  readonly pathForNodes?: string;
  readonly namespacedImages?: NamespacedImageSource;
  onPodChange?(pod: Pod): void;
  renderMetrics?(): string;
  close?(): Promise<void>;
}

/** Provides the images that no registry has. The agent decides which pods may use them. */
export interface NamespacedImageSource {
  /** Makes the image ready for containers. Rejects with `RuntimeError`. */
  fetch(name: string): Promise<void>;
  /** Whether garbage collection must spare the image. */
  isKept(name: string): Promise<boolean>;
  /** Whether the image may go before the disk fills. */
  isExpired(name: string): Promise<boolean>;
}

export interface AgentContext {
  readonly nodeName: string;
  readonly dataDir: string;
  readonly hostEnv: Readonly<Record<string, string>>;
  readonly client: ObjectClient;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly events: EventRecorder;
  /** Aborted when the agent begins to close. */
  readonly signal: AbortSignal;
  readonly node: () => Node | undefined;
  readonly assignedPods: () => readonly Pod[];
  /** The claims of this node's local volumes. */
  readonly claims: Pick<Informer<PersistentVolumeClaim>, "get" | "onChange">;
  /** Returns this node's certificate for requests to other nodes. */
  readonly readNodeClient: () => NodeClient;
  /** Makes the pod's worker observe the pod again. */
  readonly wakePod: (pod: Pod) => void;
  /** Tells garbage collection that an image is in use now. */
  readonly onImageWanted: (name: string) => void;
}
