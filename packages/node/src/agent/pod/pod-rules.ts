/**
 * The rules for what Kubernetes' API cannot say about a pod. An add-on may supply them. Without one,
 * and wherever it answers with nothing, Kubernetes' rules apply.
 */
import type { ObjectKey } from "@sagong/api";
import type { Container, HostAlias, Pod, PodCondition } from "@sagong/api/gen/core-v1";
import type { RuntimeImage } from "../runtime/image-service.ts";
import type { ContainerConfig } from "../runtime/model/container-config.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { RuntimeFeatures } from "../runtime/runtime.ts";
import type { NodeContext } from "./node-context.ts";
import type { PodEvent } from "./pod-event.ts";
import type { ProbeResults } from "./pod-observation.ts";
import type { PodProbesDependencies } from "./probes/pod-probes.ts";
import type { FileOwner } from "./volumes/atomic-writer.ts";
import type { VolumeContext } from "./volumes/volume-context.ts";

export interface PodRules {
  restartsOf(pod: Pod): PodRestarts | undefined;
  namesOf(pod: Pod, node: Pick<NodeContext, "hostIp" | "names">): PodNames;
  /** Called before each attempt of a container. Throws `RuntimeError` for an invalid setting. */
  settingsOf(container: Container, attempt: AttemptContext): ContainerSettings;
  /** Returns the owner of the files in a configMap or secret volume. Throws `VolumeError`. */
  fileOwnerOf(pod: Pod, volume: string): FileOwner | undefined;
  /** Starts the checks of a running container, beside its probes. */
  startChecks(target: CheckTarget, dependencies: PodProbesDependencies): readonly ContainerCheck[];
  /** Types of the conditions that these checks report. */
  readonly conditionTypes: readonly string[];
  /** Returns why the pod is not ready, whatever its containers do. */
  whyUnready(pod: Pod, podDir: string): UnreadyCause | undefined;
  /** Returns what a user can do about a claim whose files are missing. */
  adviseOnMissingFiles?(claim: ObjectKey): string;
  /** Returns the user that the first word of an exec names. Throws `UpgradeError` to refuse it. */
  execUserOf(pod: Pod, firstWord: string): string | undefined;
}

/** Replaces the restart policy for some containers of a pod. Pure. */
export interface PodRestarts {
  /** Whether the pod stays in phase Running after its containers have ended for good. */
  readonly staysRunning: boolean;
  /** The user's latest request to stop or restart. A new one ends the wait for postStart hooks. */
  readonly request: string | undefined;
  covers(container: Container): boolean;
  /** Returns what the request still demands of the container's current attempt. */
  openRequest(
    container: Container,
    current: Pick<ContainerState, "annotations"> | undefined,
  ): "stop" | "restart" | undefined;
  shouldRestart(ended: ContainerState): boolean;
  delayMs(ended: ContainerState): number;
}

export interface PodNames {
  /** Replaces `spec.hostname`. */
  readonly hostname?: string | undefined;
  /** Follow `spec.hostAliases`. */
  readonly hostAliases?: readonly HostAlias[];
  /** Come before the cluster's search domains. */
  readonly searches?: readonly string[];
  /** See `PodSandboxConfig`. */
  readonly hasDockerDns?: boolean;
  /** The annotations behind these names, for the warning of a node that cannot apply them. */
  readonly fields?: readonly string[];
}

export interface AttemptContext extends VolumeContext {
  readonly attempt: number;
  readonly previous: ContainerState | undefined;
  /** Undefined if the runtime does not unpack images. */
  readonly image: RuntimeImage | undefined;
  readonly features: RuntimeFeatures;
}

export interface ContainerSettings {
  readonly config?: Pick<
    ContainerConfig,
    "anonymousVolumesFolder" | "keepsFiles" | "keepsImageVolumes" | "networkSysctls" | "ulimits"
  >;
  /** Stored with the container, so that they survive a restart of the agent. */
  readonly annotations?: ContainerConfig["annotations"];
  /** Ids or names. A security context overrides the user and its group. */
  readonly runAs?:
    | { readonly user: number | string; readonly group: number | string | undefined }
    | undefined;
  readonly addedGroups?: readonly (number | string)[] | undefined;
  /** Whether the seccomp profile is RuntimeDefault, unless a security context names one. */
  readonly filtersSystemCalls?: boolean;
  readonly hidesServiceVariables?: boolean;
  /** Mount paths at which a new volume starts with the image's files. */
  readonly filledPaths?: readonly string[] | undefined;
  readonly warnings?: readonly PodEvent[];
}

export interface CheckTarget {
  readonly pod: Pod;
  readonly container: Container;
  readonly state: ContainerState;
  readonly podIp: string;
  /** The results that a previous agent has reported for this container. */
  readonly former: Pick<ProbeResults, "started" | "ready"> | undefined;
}

export interface ContainerCheck {
  readonly replacesReadinessProbe: boolean;
  result(): Pick<ProbeResults, "ready" | "condition">;
  stop(): void;
}

export type UnreadyCause = Pick<PodCondition, "reason" | "message">;
