/**
 * All available plugins with the order and weights of kube-scheduler (default_plugins.go), and the
 * extension points that each one supports. PreFilter and PreScore are part of Filter and Score
 * here.
 */
import type { NodeAffinity, TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import type { FilterPlugin, PreemptionLimits, ScorePlugin } from "../framework/plugin.ts";
import { dynamicResources } from "./dynamic-resources/dynamic-resources.ts";
import { imageLocality } from "./image-locality.ts";
import { interPodAffinity } from "./inter-pod-affinity.ts";
import { nodeAffinity } from "./node-affinity.ts";
import { nodeDeclaredFeatures } from "./node-declared-features.ts";
import { nodeName } from "./node-name.ts";
import { nodePorts } from "./node-ports.ts";
import { balancedAllocationFor, nodeResourcesBalanced } from "./node-resources-balanced.ts";
import { nodeResourcesFit } from "./node-resources-fit.ts";
import { nodeUnschedulable } from "./node-unschedulable.ts";
import { nodeVolumeLimits } from "./node-volume-limits.ts";
import { podTopologySpread } from "./pod-topology-spread/pod-topology-spread.ts";
import { taintToleration } from "./taint-toleration.ts";
import {
  configuredNodeAffinity,
  configuredPodAffinity,
  configuredResourcesFit,
  configuredTopologySpread,
  type FitSettings,
  type PodAffinitySettings,
} from "./configured-plugins.ts";
import { volumeBinding } from "./volume-binding/volume-binding.ts";
import { volumeRestrictions } from "./volume-restrictions.ts";
import { volumeZone } from "./volume-zone.ts";

/** Settings from the configuration. The defaults are the same as in kube-scheduler. */
export interface PluginSettings {
  readonly fit?: FitSettings;
  readonly balancedResources?: readonly string[];
  readonly neighbours?: PodAffinitySettings;
  readonly spread?: readonly TopologySpreadConstraint[];
  readonly addedAffinity?: NodeAffinity;
  readonly preemption?: PreemptionLimits;
}

export const DEFAULT_PREEMPTION: PreemptionLimits = {
  minCandidateNodesPercentage: 10,
  minCandidateNodesAbsolute: 100,
};

export const EXTENSION_POINTS = [
  "preEnqueue",
  "queueSort",
  "preFilter",
  "filter",
  "postFilter",
  "preScore",
  "score",
  "reserve",
  "permit",
  "preBind",
  "bind",
  "postBind",
] as const;
export type ExtensionPoint = (typeof EXTENSION_POINTS)[number];

export interface PluginDefinition {
  readonly points: readonly ExtensionPoint[];
  /** Weight of the plugin's score. Default: 1. */
  readonly weight?: number;
  /** Whether the behaviour is built into the scheduler, so that the plugin cannot be disabled. */
  readonly isFixed?: true;
  readonly filter?: (settings: PluginSettings) => FilterPlugin;
  readonly score?: (settings: PluginSettings) => ScorePlugin;
}

const FILTER = ["preFilter", "filter"] as const;
const SCORE = ["preScore", "score"] as const;

const both = (
  make: (settings: PluginSettings) => FilterPlugin & ScorePlugin,
): Pick<PluginDefinition, "filter" | "score"> => ({ filter: make, score: make });

export const PLUGINS: ReadonlyMap<string, PluginDefinition> = new Map<string, PluginDefinition>([
  ["SchedulingGates", { points: ["preEnqueue"], isFixed: true }],
  ["PrioritySort", { points: ["queueSort"], isFixed: true }],
  ["NodeUnschedulable", { points: ["filter"], filter: () => nodeUnschedulable }],
  ["NodeName", { points: ["filter"], filter: () => nodeName }],
  ["TaintToleration", { points: ["filter", ...SCORE], weight: 3, ...both(() => taintToleration) }],
  [
    "NodeAffinity",
    {
      points: [...FILTER, ...SCORE],
      weight: 2,
      ...both(({ addedAffinity: added }) => (added ? configuredNodeAffinity(added) : nodeAffinity)),
    },
  ],
  ["NodePorts", { points: FILTER, filter: () => nodePorts }],
  [
    "NodeResourcesFit",
    {
      points: [...FILTER, ...SCORE],
      ...both(({ fit }) => (fit ? configuredResourcesFit(fit) : nodeResourcesFit)),
    },
  ],
  ["VolumeRestrictions", { points: FILTER, filter: () => volumeRestrictions }],
  ["NodeVolumeLimits", { points: FILTER, filter: () => nodeVolumeLimits }],
  [
    "VolumeBinding",
    { points: [...FILTER, "reserve", "preBind"], isFixed: true, filter: () => volumeBinding },
  ],
  ["VolumeZone", { points: FILTER, filter: () => volumeZone }],
  [
    "PodTopologySpread",
    {
      points: [...FILTER, ...SCORE],
      weight: 2,
      ...both(({ spread }) => (spread ? configuredTopologySpread(spread) : podTopologySpread)),
    },
  ],
  [
    "InterPodAffinity",
    {
      points: [...FILTER, ...SCORE],
      weight: 2,
      ...both(({ neighbours }) =>
        neighbours ? configuredPodAffinity(neighbours) : interPodAffinity,
      ),
    },
  ],
  [
    "DynamicResources",
    {
      points: ["preEnqueue", ...FILTER, "reserve", "preBind"],
      isFixed: true,
      filter: () => dynamicResources,
    },
  ],
  ["NodeDeclaredFeatures", { points: FILTER, filter: () => nodeDeclaredFeatures }],
  ["DefaultPreemption", { points: ["postFilter"] }],
  [
    "NodeResourcesBalancedAllocation",
    {
      points: SCORE,
      score: ({ balancedResources: told }) =>
        told ? balancedAllocationFor(told) : nodeResourcesBalanced,
    },
  ],
  ["ImageLocality", { points: ["score"], score: () => imageLocality }],
  ["DefaultBinder", { points: ["bind"], isFixed: true }],
]);
