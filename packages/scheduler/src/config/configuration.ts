/**
 * The supported fields of KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1), and the type
 * tables for parsing the files. Names and defaults are those of Kubernetes.
 */
import type { NodeAffinity, TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import type { TypeFacts, TypeRef } from "@sagong/api/schema";
import type { ExtenderConfiguration } from "../extenders/extender-settings.ts";
import { EXTENSION_POINTS, type ExtensionPoint } from "../plugins/plugin-definitions.ts";

export const CONFIG_VERSION = "kubescheduler.config.k8s.io/v1";

export interface SchedulerConfiguration {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly parallelism?: number;
  readonly leaderElection?: LeaderElectionConfiguration;
  readonly clientConnection?: { readonly kubeconfig?: string };
  readonly enableProfiling?: boolean;
  readonly enableContentionProfiling?: boolean;
  readonly percentageOfNodesToScore?: number;
  readonly podInitialBackoffSeconds?: number;
  readonly podMaxBackoffSeconds?: number;
  readonly profiles?: readonly ProfileConfiguration[];
  readonly extenders?: readonly ExtenderConfiguration[];
  readonly delayCacheUntilActive?: boolean;
}

export interface LeaderElectionConfiguration {
  readonly leaderElect?: boolean;
  readonly leaseDuration?: string;
  readonly renewDeadline?: string;
  readonly retryPeriod?: string;
  readonly resourceLock?: string;
  readonly resourceName?: string;
  readonly resourceNamespace?: string;
}

export interface ProfileConfiguration {
  readonly schedulerName?: string;
  readonly percentageOfNodesToScore?: number;
  readonly plugins?: PluginsConfiguration;
  readonly pluginConfig?: readonly PluginConfig[];
}

export type PluginsConfiguration = {
  readonly [Point in ExtensionPoint | "multiPoint"]?: PluginSet;
};

export interface PluginSet {
  readonly enabled?: readonly PluginChoice[];
  readonly disabled?: readonly PluginChoice[];
}

export interface PluginChoice {
  readonly name?: string;
  readonly weight?: number;
}

export interface PluginConfig {
  readonly name?: string;
  readonly args?: object;
}

export interface ResourceSpec {
  readonly name?: string;
  readonly weight?: number;
}

export interface NodeResourcesFitArgs {
  readonly ignoredResources?: readonly string[];
  readonly ignoredResourceGroups?: readonly string[];
  readonly scoringStrategy?: {
    readonly type?: string;
    readonly resources?: readonly ResourceSpec[];
    readonly requestedToCapacityRatio?: { readonly shape?: readonly ShapePointSpec[] };
  };
}

export interface ShapePointSpec {
  readonly utilization?: number;
  readonly score?: number;
}

export interface NodeResourcesBalancedAllocationArgs {
  readonly resources?: readonly ResourceSpec[];
}

export interface InterPodAffinityArgs {
  readonly hardPodAffinityWeight?: number;
  readonly ignorePreferredTermsOfExistingPods?: boolean;
}

export interface PodTopologySpreadArgs {
  readonly defaultConstraints?: readonly TopologySpreadConstraint[];
  readonly defaultingType?: string;
}

export interface NodeAffinityArgs {
  readonly addedAffinity?: NodeAffinity;
}

export interface DefaultPreemptionArgs {
  readonly minCandidateNodesPercentage?: number;
  readonly minCandidateNodesAbsolute?: number;
}

export interface VolumeBindingArgs {
  readonly bindTimeoutSeconds?: number;
}

const type = (fields: Readonly<Record<string, TypeRef>>): TypeFacts => ({
  fields: Object.fromEntries(Object.entries(fields).map(([name, ref]) => [name, { type: ref }])),
});
const header = { apiVersion: "string", kind: "string" };
const INT32 = "integer:int32";
const INT64 = "integer:int64";
const CORE = "io.k8s.api.core.v1";

/** Type tables in the format of the Kubernetes schema. They are merged with its types. */
export const CONFIG_TYPES: Readonly<Record<string, TypeFacts>> = {
  KubeSchedulerConfiguration: type({
    ...header,
    parallelism: INT32,
    leaderElection: "LeaderElectionConfiguration",
    clientConnection: "ClientConnectionConfiguration",
    enableProfiling: "boolean",
    enableContentionProfiling: "boolean",
    percentageOfNodesToScore: INT32,
    podInitialBackoffSeconds: INT64,
    podMaxBackoffSeconds: INT64,
    profiles: ["KubeSchedulerProfile"],
    extenders: ["Extender"],
    delayCacheUntilActive: "boolean",
  }),
  LeaderElectionConfiguration: type({
    leaderElect: "boolean",
    leaseDuration: "string",
    renewDeadline: "string",
    retryPeriod: "string",
    resourceLock: "string",
    resourceName: "string",
    resourceNamespace: "string",
  }),
  ClientConnectionConfiguration: type({
    kubeconfig: "string",
    acceptContentTypes: "string",
    contentType: "string",
    qps: "number",
    burst: INT32,
  }),
  Extender: type({
    urlPrefix: "string",
    filterVerb: "string",
    preemptVerb: "string",
    prioritizeVerb: "string",
    weight: INT64,
    bindVerb: "string",
    enableHTTPS: "boolean",
    tlsConfig: "ExtenderTLSConfig",
    httpTimeout: "string",
    nodeCacheCapable: "boolean",
    managedResources: ["ExtenderManagedResource"],
    ignorable: "boolean",
  }),
  ExtenderTLSConfig: type({
    insecure: "boolean",
    serverName: "string",
    certFile: "string",
    keyFile: "string",
    caFile: "string",
    certData: "string",
    keyData: "string",
    caData: "string",
  }),
  ExtenderManagedResource: type({ name: "string", ignoredByScheduler: "boolean" }),
  KubeSchedulerProfile: type({
    schedulerName: "string",
    percentageOfNodesToScore: INT32,
    plugins: "Plugins",
    pluginConfig: ["PluginConfig"],
  }),
  Plugins: type(
    Object.fromEntries([...EXTENSION_POINTS, "multiPoint"].map((point) => [point, "PluginSet"])),
  ),
  PluginSet: type({ enabled: ["Plugin"], disabled: ["Plugin"] }),
  Plugin: type({ name: "string", weight: INT32 }),
  PluginConfig: type({ name: "string", args: "PluginArgs" }),
  PluginArgs: { type: "object" },
  ResourceSpec: type({ name: "string", weight: INT64 }),
  UtilizationShapePoint: type({ utilization: INT32, score: INT32 }),
  ScoringStrategy: type({
    type: "string",
    resources: ["ResourceSpec"],
    requestedToCapacityRatio: "RequestedToCapacityRatioParam",
  }),
  RequestedToCapacityRatioParam: type({ shape: ["UtilizationShapePoint"] }),
  NodeResourcesFitArgs: type({
    ...header,
    ignoredResources: ["string"],
    ignoredResourceGroups: ["string"],
    scoringStrategy: "ScoringStrategy",
  }),
  NodeResourcesBalancedAllocationArgs: type({ ...header, resources: ["ResourceSpec"] }),
  InterPodAffinityArgs: type({
    ...header,
    hardPodAffinityWeight: INT32,
    ignorePreferredTermsOfExistingPods: "boolean",
  }),
  PodTopologySpreadArgs: type({
    ...header,
    defaultConstraints: [`${CORE}.TopologySpreadConstraint`],
    defaultingType: "string",
  }),
  NodeAffinityArgs: type({ ...header, addedAffinity: `${CORE}.NodeAffinity` }),
  DefaultPreemptionArgs: type({
    ...header,
    minCandidateNodesPercentage: INT32,
    minCandidateNodesAbsolute: INT32,
  }),
  VolumeBindingArgs: type({ ...header, bindTimeoutSeconds: INT64 }),
};
