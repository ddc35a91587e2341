import { loadSchema } from "@sagong/api/load-schema";
import { describe, expect, it } from "vitest";
import { readSchedulerConfiguration, type SchedulerSettings } from "./read-configuration.ts";

const kubernetes = loadSchema();
const HEADER = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";

function read(text: string): SchedulerSettings {
  return readSchedulerConfiguration(HEADER + text, { source: "s.yaml", kubernetes });
}
/** Returns the only profile's filters, and its score plugins with their weights. */
function pluginsOf(text: string): { readonly filters: string[]; readonly scores: string[] } {
  const [[, plugins] = []] = [...read(`profiles: [{plugins: ${text}}]`).profiles];
  return {
    filters: (plugins?.filters ?? []).map(({ name }) => name),
    scores: (plugins?.scores ?? []).map(({ name, weight }) => `${name} ${weight}`),
  };
}

describe("readSchedulerConfiguration()", () => {
  it("defaults to kube-scheduler's configuration", () => {
    const { profiles, backoff, leader, kubeconfig } = read("");
    expect([...profiles.keys()]).toEqual(["default-scheduler"]);
    expect(backoff).toEqual({ firstMs: 1_000, maxMs: 10_000 });
    expect(leader).toEqual({
      elects: true,
      leaseNamespace: "kube-system",
      leaseName: "kube-scheduler",
    });
    expect(kubeconfig).toBeUndefined();
    expect(pluginsOf("{}")).toEqual({
      filters: [
        "NodeUnschedulable",
        "NodeName",
        "TaintToleration",
        "NodeAffinity",
        "NodePorts",
        "NodeResourcesFit",
        "VolumeRestrictions",
        "NodeVolumeLimits",
        "VolumeBinding",
        "VolumeZone",
        "PodTopologySpread",
        "InterPodAffinity",
        "DynamicResources",
        "NodeDeclaredFeatures",
      ],
      scores: [
        "TaintToleration 3",
        "NodeAffinity 2",
        "NodeResourcesFit 1",
        "PodTopologySpread 2",
        "InterPodAffinity 2",
        "NodeResourcesBalancedAllocation 1",
        "ImageLocality 1",
      ],
    });
  });

  it("disables plugins everywhere or only for scoring", () => {
    const out = pluginsOf(
      "{multiPoint: {disabled: [{name: TaintToleration}]}, score: {disabled: [{name: ImageLocality}]}}",
    );
    expect(out.filters[2]).toBe("NodeAffinity");
    expect(out.scores).toHaveLength(5);
    expect(
      pluginsOf('{preScore: {disabled: [{name: "*"}]}, score: {disabled: [{name: "*"}]}}').scores,
    ).toEqual([]);
  });

  it("overrides plugin weights, and puts explicitly enabled score plugins first", () => {
    const { scores } = pluginsOf(
      "{multiPoint: {enabled: [{name: NodeAffinity, weight: 7}]}, score: {enabled: [{name: ImageLocality, weight: 9}]}}",
    );
    expect(scores.slice(0, 3)).toEqual(["ImageLocality 9", "TaintToleration 3", "NodeAffinity 7"]);
  });

  it("has a profile for each scheduler name, with the global settings", () => {
    const { profiles } = read(
      "percentageOfNodesToScore: 40\nprofiles:\n" +
        "- schedulerName: default-scheduler\n" +
        "- {schedulerName: packer, percentageOfNodesToScore: 70, plugins: {postFilter: {disabled: [{name: DefaultPreemption}]}}}\n",
    );
    expect(
      [...profiles].map(([name, { percentageOfNodesToScore, preemption }]) => [
        name,
        percentageOfNodesToScore,
        preemption?.minCandidateNodesAbsolute,
      ]),
    ).toEqual([
      ["default-scheduler", 40, 100],
      ["packer", 70, undefined],
    ]);
  });

  const profile = (text: string): string => `profiles: [{${text}}]`;
  const args = (name: string, text: string): string =>
    profile(`pluginConfig: [{name: ${name}, args: {${text}}}]`);
  const ARGS = "profiles[0].pluginConfig[0].args";
  it.each<[string, string]>([
    [
      "parallelism: 0",
      "parallelism: Invalid value: 0: should be an integer value greater than zero",
    ],
    [
      "podInitialBackoffSeconds: 0",
      "podInitialBackoffSeconds: Invalid value: 0: must be greater than 0",
    ],
    [
      "podMaxBackoffSeconds: 5\npodInitialBackoffSeconds: 9",
      "podMaxBackoffSeconds: Invalid value: 5: must be greater than or equal to PodInitialBackoffSeconds",
    ],
    [
      "percentageOfNodesToScore: 101",
      "percentageOfNodesToScore: Invalid value: 101: not in valid range [0-100]",
    ],
    ["podMaxBackoff: 5", 'Invalid value: unknown field "podMaxBackoff"'],
    [
      "parallelism: many",
      "Invalid value: cannot unmarshal string into Go struct field KubeSchedulerConfiguration.parallelism of type int32",
    ],
    [
      "extenders: [{urlPrefix: here}]",
      'extenders[0].urlPrefix: Invalid value: "here": must be a URL with http:// or https://',
    ],
    [
      "extenders: [{urlPrefix: 'http://127.0.0.1', prioritizeVerb: rank}]",
      "extenders[0].weight: Invalid value: 0: must have a positive weight applied to it",
    ],
    [
      "extenders: [{urlPrefix: 'http://127.0.0.1', managedResources: [{name: cpu}]}]",
      'extenders[0].managedResources[0].name: Invalid value: "cpu": is an invalid extended resource name',
    ],
    [
      "extenders: [{urlPrefix: 'http://127.0.0.1', bindVerb: b}, {urlPrefix: 'http://127.0.0.1', bindVerb: b}]",
      'extenders: Invalid value: "found 2 extenders implementing bind": only one extender can implement bind',
    ],
    [
      "leaderElection: {leaseDuration: 60s}",
      'leaderElection.leaseDuration: Invalid value: "60s": this scheduler supports only 15s: remove this field',
    ],
    ["profiles: [{}, {schedulerName: a}]", "profiles[0].schedulerName: Required value"],
    [
      "profiles: [{schedulerName: a}, {schedulerName: a}]",
      'profiles[1].schedulerName: Duplicate value: "a"',
    ],
    [
      profile("plugins: {bind: {disabled: [{name: DefaultBinder}]}}"),
      "profiles[0].plugins.bind: Forbidden: DefaultBinder cannot be disabled: it is built into this scheduler",
    ],
    [
      profile("plugins: {filter: {disabled: [{name: NodePorts}]}}"),
      "profiles[0].plugins.filter: Forbidden: NodePorts cannot be separated from its preFilter here: enable or disable both",
    ],
    [
      profile("plugins: {queueSort: {enabled: [{name: Mine}]}}"),
      'profiles[0].plugins.queueSort.enabled[0].name: Unsupported value: "Mine": supported values: "PrioritySort"',
    ],
    [
      profile("plugins: {score: {enabled: [{name: ImageLocality}, {name: ImageLocality}]}}"),
      'profiles[0].plugins.score.enabled[1].name: Duplicate value: "ImageLocality"',
    ],
    [
      args("NodeResourcesFit", "scoringStrategy: {type: Fullest}"),
      `${ARGS}.scoringStrategy.type: Unsupported value: "Fullest": supported values: "LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"`,
    ],
    [
      args("NodeResourcesFit", "scoringStrategy: {type: RequestedToCapacityRatio}"),
      `${ARGS}.scoringStrategy.requestedToCapacityRatio.shape: Required value: at least one point must be specified`,
    ],
    [
      args(
        "NodeResourcesFit",
        "scoringStrategy: {type: MostAllocated, resources: [{name: cpu, weight: 101}]}",
      ),
      `${ARGS}.scoringStrategy.resources[0].weight: Invalid value: 101: resource weight of cpu not in valid range (0, 100]`,
    ],
    [
      args(
        "PodTopologySpread",
        "defaultConstraints: [{topologyKey: a, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}]",
      ),
      `${ARGS}.defaultingType: Invalid value: "System": when .defaultConstraints are not empty`,
    ],
    [
      args(
        "PodTopologySpread",
        "defaultingType: List, defaultConstraints: [{topologyKey: a, maxSkew: 0, whenUnsatisfiable: DoNotSchedule}]",
      ),
      `${ARGS}.defaultConstraints[0].maxSkew: Invalid value: 0: must be greater than 0`,
    ],
    [
      args(
        "NodeAffinity",
        "addedAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}",
      ),
      `${ARGS}.addedAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms: Required value: must have at least one node selector term`,
    ],
    [
      args("DefaultPreemption", "minCandidateNodesPercentage: 200"),
      `${ARGS}.minCandidateNodesPercentage: Invalid value: 200: not in valid range [0, 100]`,
    ],
    [
      args("InterPodAffinity", "hardPodAffinityWeight: -1"),
      `${ARGS}.hardPodAffinityWeight: Invalid value: -1: not in valid range [0, 100]`,
    ],
    [args("DefaultPreemption", "minNodes: 1"), `${ARGS}: Invalid value: unknown field "minNodes"`],
  ])("reports the invalid field, its value and the expected value: %s", (text, expected) => {
    expect(() => read(text)).toThrow(`cannot use s.yaml: ${expected}`);
  });

  it.each([
    ["", "it is empty, expected a KubeSchedulerConfiguration"],
    [
      "apiVersion: kubescheduler.config.k8s.io/v1beta3\nkind: KubeSchedulerConfiguration",
      'apiVersion is "kubescheduler.config.k8s.io/v1beta3", expected "kubescheduler.config.k8s.io/v1"',
    ],
    ["apiVersion: v1\nkind: Pod", 'kind is "Pod", expected "KubeSchedulerConfiguration"'],
  ])("rejects a file of another kind or version: %j", (text, expected) => {
    expect(() => readSchedulerConfiguration(text, { source: "s.yaml", kubernetes })).toThrow(
      `cannot use s.yaml: ${expected}`,
    );
  });

  it("reports all errors at once", () => {
    expect(() => read("parallelism: 0\npercentageOfNodesToScore: -1")).toThrow(
      /s\.yaml: \n {2}parallelism: .*\n {2}percentageOfNodesToScore: /,
    );
  });
});
