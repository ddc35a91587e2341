/**
 * The intermediate format of an import. The Compose and Marathon readers produce it, and the
 * manifest writer consumes it. It describes programs with their data and network access. Container
 * and pod settings already have Kubernetes' format.
 */
import type {
  AwaitedWorkload,
  FileOwner,
  HealthSettings,
  RestartPolicy,
} from "@sagong/addons/annotations";
import type { Container, EnvVar, PodSpec, Volume } from "@sagong/api/gen/core-v1";
import type { Build } from "./build.ts";

export interface Workload {
  /** The DNS label under which other workloads reach this one. */
  readonly name: string;
  /** Name in the source file. References in that file use this name. */
  readonly sourceName: string;
  /** Path in the source: `services.web`. */
  readonly path: string;
  readonly runs: "always" | "once" | "on-every-node";
  /** Cron schedule by which servers repeat a workload that runs once. */
  readonly schedule?: string | undefined;
  /** The time after which a scheduled run is ended. */
  readonly deadlineSeconds?: number | undefined;
  readonly replicas?: number | undefined;
  readonly container: ContainerSettings;
  readonly pod: PodSettings;
  readonly variables: readonly Variable[];
  /** Sets of variables. Later ones have priority. */
  readonly variableSets: readonly DataSet[];
  /** The Secret with the settings for backups of the claims. */
  readonly backup?: DataSet | undefined;
  readonly ports: readonly WorkloadPort[];
  /** Whether other Marathon apps refer to this workload, even though no port is known. */
  readonly isAddressed?: boolean;
  /** Set for services of a Compose file, which are reached by name on all ports. */
  readonly network?: WorkloadNetwork | undefined;
  readonly mounts: readonly Mount[];
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly rollout?: Rollout | undefined;
  /** Docker's restart policy. Default: Kubernetes' rules. */
  readonly restart?: RestartPolicy | undefined;
  /**
   * Set if Docker's health check rules apply to the container. The check runs the readiness probe
   * or the image's test.
   */
  readonly health?: HealthSettings | undefined;
  readonly routes: readonly Route[];
  /** Workloads that must start before this workload's pods do. */
  readonly waitsFor?: readonly AwaitedWorkload[] | undefined;
  /** Settings for building its image, if the source has a Dockerfile. */
  readonly build?: Build | undefined;
  /** Reactions to changed files. Only read for `sagong dev`. */
  readonly watch?: readonly WatchRule[] | undefined;
  /** Set if the workload runs on servers. */
  readonly production?: ProductionWishes | undefined;
  /** Whether a second pod must never run, even while the first one ends. */
  readonly isExclusive?: boolean;
}

/** The settings of a Compose service that only matter on servers. */
export interface ProductionWishes {
  readonly domains: readonly Route[];
  /** The published ports that the internet may reach. */
  readonly publicPorts: readonly number[];
  readonly order: "start-first" | "stop-first" | undefined;
  readonly hasRestartPolicy: boolean;
  /** Whether its names lead to the pods, and not to one address. */
  readonly wantsPodAddresses: boolean;
  /** Whether its anonymous volumes end with each copy. */
  readonly isEphemeral: boolean;
  /** Whether the file asks for copies that run at the same time. */
  readonly hasSeveralCopies: boolean;
  /** The targets in `volumes`, also of the folders that servers do not mount. */
  readonly volumeTargets: readonly string[];
}

export const WATCH_ACTIONS = ["rebuild", "restart", "sync", "sync+restart", "sync+exec"] as const;

/** An entry of `develop.watch` in a compose file. */
export interface WatchRule {
  readonly action: (typeof WATCH_ACTIONS)[number];
  /** Absolute path of a file or folder. */
  readonly path: string;
  /** Path in the container to which a `sync` action copies. */
  readonly target?: string | undefined;
  /** Patterns like in `.dockerignore`, relative to `path`. */
  readonly ignore: readonly string[];
  /** Only paths that match one of these patterns count. Empty: all. */
  readonly include: readonly string[];
  readonly initialSync: boolean;
  /** Command of the action `sync+exec`. */
  readonly exec?: readonly string[] | undefined;
}

export type ContainerSettings = Omit<
  Container,
  "name" | "env" | "envFrom" | "ports" | "volumeMounts"
>;
export type PodSettings = Partial<Omit<PodSpec, "containers" | "volumes">>;

export interface Variable extends EnvVar {
  /** Whether the value belongs in a Secret. */
  readonly isSecret?: boolean;
  /** Whether the value is a word of the command, which then refers to this variable. */
  readonly isArgument?: boolean;
}

export interface WorkloadNetwork {
  /** Pod annotations that carry the workload's network names. */
  readonly annotations: Readonly<Record<string, string>>;
  readonly pod: PodSettings;
  /**
   * Whether this workload runs in another workload's network, and is reached through that workload.
   */
  readonly isJoined: boolean;
  /** Name of the Service for the public ports, or on servers for the routes. */
  readonly publicName: string;
  /** The destinations that this workload may connect to. */
  readonly reach: "everything" | "namespace" | "nothing";
  /** Workloads that share no network with this one. */
  readonly separatedFrom: readonly string[];
  /** Set if the names lead to one address that outlasts the pods. */
  readonly stableAddress?: StableAddress | undefined;
}

export interface StableAddress {
  /** Ports that other services seem to use. The Service lists them for proxies that need a list. */
  readonly calledPorts: readonly number[];
  /** Whether clients use a pod of their own server, so that the loss of another one spares them. */
  readonly prefersSameNode: boolean;
  /** Set if no other pod could take over. A late heartbeat then does not cut off the only one. */
  readonly includesUnready: boolean;
}

export interface WorkloadPort {
  /** Port of the program. */
  readonly number: number;
  readonly protocol: "TCP" | "UDP" | "SCTP";
  readonly name?: string | undefined;
  /** Port of the Service. Default: `number`. */
  readonly servicePort?: number | undefined;
  /** Whether the port is reachable from outside of the cluster. */
  readonly isPublic: boolean;
  /** The host port on which Compose would publish this port. */
  readonly published?: PublishedPort | undefined;
  /** The port of the pod's node that leads to this port. */
  readonly hostPort?: number | undefined;
  /** The address of `hostPort`. Default: all. */
  readonly hostIp?: string | undefined;
}

export interface PublishedPort {
  /** Undefined: any free port. */
  readonly number?: number | undefined;
  /** Whether only this machine may reach the port. */
  readonly isLoopback: boolean;
  /** A loopback address other than 127.0.0.1. */
  readonly address?: string | undefined;
  /** The only address of a server at which the port may answer. */
  readonly hostIp?: string | undefined;
}

/** An HTTP route from outside, by host and path. */
export interface Route {
  /** Default: all hosts. */
  readonly host?: string | undefined;
  readonly path: string;
  /** Whether paths below `path` are excluded. */
  readonly isExact?: boolean | undefined;
  /** Traefik's middlewares that may restrict access to the route. */
  readonly guards?: readonly string[] | undefined;
  /** Whether the cluster orders a certificate for the host. */
  readonly hasCertificate?: boolean | undefined;
  /** Must be in `ports`. */
  readonly port: number;
}

/** Corresponds to the strategy of a Deployment. */
export interface Rollout {
  /** Path in the source, for a warning if the workload is not a Deployment. */
  readonly path?: string | undefined;
  /** Whether all old pods end before a new one starts. */
  readonly isRecreate?: boolean;
  readonly maxSurge?: number | string | undefined;
  readonly maxUnavailable?: number | string | undefined;
  readonly minReadySeconds?: number | undefined;
}

export interface Mount {
  readonly path: string;
  readonly isReadOnly: boolean;
  /** Mounts only this file or folder of the storage. */
  readonly subPath?: string | undefined;
  /** Whether a new volume begins with the image's files at `path`. */
  readonly copiesImage?: boolean;
  readonly propagation?: "HostToContainer" | "Bidirectional";
  readonly storage: Storage;
}

export type Storage =
  | {
      readonly kind: "claim";
      readonly name: string;
      readonly size: string;
      /** Whether the claim already exists and need not be created. */
      readonly isExternal: boolean;
      /** Whether each pod has its own claim. */
      readonly isPerPod?: boolean;
    }
  /** A volume that belongs to the pod or to its node. */
  | { readonly kind: "direct"; readonly name: string; readonly volume: Omit<Volume, "name"> }
  | {
      readonly kind: "data";
      readonly set: DataSet;
      readonly mode?: number | undefined;
      readonly owner?: FileOwner | undefined;
    };

/** A ConfigMap or a Secret. */
export interface DataSet {
  readonly name: string;
  readonly isSecret: boolean;
  /** Undefined if the object already exists and need not be created. */
  readonly entries?: Readonly<Record<string, string | Uint8Array>> | undefined;
  /** Maps keys to paths inside the mount. Lists only files whose key differs from their path. */
  readonly paths?: Readonly<Record<string, string>> | undefined;
}
