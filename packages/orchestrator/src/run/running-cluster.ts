/** Types that `runProcesses()` and `runSingle()` share. */
import type { ApiServerAddOns, StartApiServerOptions } from "@sagong/apiserver";
import type { Clock } from "@sagong/base";
import type { ClusterPki } from "@sagong/client/pki";
import type { ControllerAddOns } from "@sagong/controllers";
import type { DnsAddOns } from "@sagong/network/dns";
import type { IngressAddOns } from "@sagong/network/ingress";
import type { NodeAddOns } from "@sagong/node/for-add-ons";
import type { ProgressReporter } from "./progress.ts";
import type { Supervisor } from "./supervisor.ts";

export interface ClusterDependencies {
  readonly clock: Clock;
  readonly progress: ProgressReporter;
  /** Cancels the start. To stop a running cluster, close it instead. */
  readonly signal: AbortSignal;
  /** Command for components in processes of their own: node and the path of `sagong`. */
  readonly program: readonly [string, ...string[]];
  /** Environment variables for pods, such as PATH. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * Returns why a component that exited by itself cannot be restarted now. By default, nothing
   * prevents a restart.
   */
  readonly obstacle?: ((part: string) => string | undefined) | undefined;
  /** Loads the add-ons of the components that run in this process. */
  readonly loadAddOns: () => Promise<ClusterAddOns>;
  /** The parsed `apiServerArgs` of the layout, for an API server in this process. */
  readonly apiServer?: Partial<StartApiServerOptions> | undefined;
  /** Undefined if the store's member list is already up to date for this machine. */
  readonly memberChange?: MemberChange | undefined;
  /** Runs beside the components: starts before them and closes after them. */
  readonly companion?:
    | ((parts: ComponentControls, pki: ClusterPki) => Promise<BackgroundService>)
    | undefined;
}

/** The program's additions to each component. */
export interface ClusterAddOns {
  readonly apiServer?: ApiServerAddOns;
  readonly loadDns?: () => Promise<DnsAddOns>;
  readonly controllers?: (cluster: { readonly hasIngress: boolean }) => ControllerAddOns;
  readonly ingress?: IngressAddOns;
  readonly node?: NodeAddOns;
}

/** A store membership change that must happen before this machine's member can serve. */
export interface MemberChange {
  /** Describes the step in the progress output, such as "copying data to this machine's member". */
  readonly what: string;
  apply(): Promise<void>;
}

/** Operations that a companion can perform on the components. */
export interface ComponentControls {
  /** Stops all components except the store and the API server, which other machines may still need. */
  leave(): Promise<void>;
  /** Restarts one component. Undefined if all components run in one process. */
  readonly restart?: Supervisor["restart"] | undefined;
}

export interface BackgroundService {
  close(): Promise<void>;
}

export interface RunningCluster {
  /** Client URLs of the store, with the ports that the system chose. */
  readonly clientUrls: readonly string[];
  /** Process ids by component name; empty if everything runs in this process. */
  pids(): ReadonlyMap<string, number>;
  /** Rejects if the cluster cannot continue, with a reason for the user. */
  readonly lost?: Promise<never> | undefined;
  /** Stops all components in order. */
  close(): Promise<void>;
}
