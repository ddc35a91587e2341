/**
 * Validates the arguments of plugins in a configuration (`pluginConfig`). Messages have the same
 * words as in Kubernetes. Pure.
 */
import type { TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import { checkNodeAffinity, checkSpread } from "@sagong/api/types";
import { combineChecks, type Check, checkEach, checkFields } from "@sagong/api/validation";
import type { ScoringStrategy, ShapePoint, WeightedResource } from "../plugins/allocation-score.ts";
import type { PluginSettings } from "../plugins/plugin-definitions.ts";
import type {
  DefaultPreemptionArgs,
  InterPodAffinityArgs,
  NodeAffinityArgs,
  NodeResourcesBalancedAllocationArgs,
  NodeResourcesFitArgs,
  PodTopologySpreadArgs,
  ResourceSpec,
  ShapePointSpec,
  VolumeBindingArgs,
} from "./configuration.ts";

export interface ArgsDefinition<Args> {
  readonly check: Check<Args>;
  readonly settings: (args: Args) => PluginSettings;
}

function within(least: number, most: number): Check<number> {
  return (value, at, errors) => {
    if (value < least || value > most)
      errors.invalid(at, value, `not in valid range [${least}, ${most}]`);
  };
}

const DEFAULT_RESOURCES: readonly ResourceSpec[] = [{ name: "cpu" }, { name: "memory" }];
const STRATEGIES = ["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"] as const;

const checkShape: Check<readonly ShapePointSpec[]> = (shape, at, errors) => {
  if (shape.length === 0) errors.required(at, "at least one point must be specified");
  const falls = shape.findIndex(
    ({ utilization = 0 }, i) => i > 0 && utilization <= (shape[i - 1]?.utilization ?? 0),
  );
  if (falls > 0) {
    const why = "values must be sorted in increasing order";
    errors.invalid(`${at}[${falls}].utilization`, shape[falls]?.utilization ?? 0, why);
  }
  checkEach(checkFields<ShapePointSpec>({ utilization: within(0, 100), score: within(0, 10) }))(
    shape,
    at,
    errors,
  );
};

/** Validates resource weights. A weight of 0 means the default of 1. */
const checkWeights: Check<readonly ResourceSpec[]> = checkEach(
  ({ name = "", weight = 1 }, at, errors) => {
    if (name === "") errors.required(`${at}.name`);
    if (weight < 0 || weight > 100)
      errors.invalid(
        `${at}.weight`,
        weight,
        `resource weight of ${name} not in valid range (0, 100]`,
      );
  },
);

function strategyOf({
  type,
  resources = [],
  requestedToCapacityRatio,
}: NonNullable<NodeResourcesFitArgs["scoringStrategy"]>): ScoringStrategy {
  return {
    type: STRATEGIES.find((one) => one === type) ?? "LeastAllocated",
    resources: (resources.length === 0 ? DEFAULT_RESOURCES : resources).map(withDefaultWeight),
    shape: (requestedToCapacityRatio?.shape ?? []).map(
      ({ utilization = 0, score = 0 }): ShapePoint => ({ utilization, score }),
    ),
  };
}

function withDefaultWeight({ name = "", weight = 0 }: ResourceSpec): WeightedResource {
  return { name, weight: weight === 0 ? 1 : weight };
}

const FIT: ArgsDefinition<NodeResourcesFitArgs> = {
  check: ({ ignoredResourceGroups = [], scoringStrategy }, at, errors) => {
    for (const [i, group] of ignoredResourceGroups.entries()) {
      if (group.includes("/")) {
        const why = "resource group name can't contain '/'";
        errors.invalid(`${at}.ignoredResourceGroups[${i}]`, group, why);
      }
    }
    if (!scoringStrategy) return;
    const { type = "", resources = [], requestedToCapacityRatio } = scoringStrategy;
    const path = `${at}.scoringStrategy`;
    if (!STRATEGIES.some((one) => one === type))
      errors.notSupported(`${path}.type`, type, STRATEGIES);
    checkWeights(resources, `${path}.resources`, errors);
    if (type === "RequestedToCapacityRatio" || requestedToCapacityRatio) {
      const shape = requestedToCapacityRatio?.shape ?? [];
      checkShape(shape, `${path}.requestedToCapacityRatio.shape`, errors);
    }
  },
  settings: ({ ignoredResources = [], ignoredResourceGroups = [], scoringStrategy }) => {
    const strategy = scoringStrategy && strategyOf(scoringStrategy);
    return { fit: { ignoredResources, ignoredResourceGroups, strategy } };
  },
};

const BALANCED: ArgsDefinition<NodeResourcesBalancedAllocationArgs> = {
  check: ({ resources = [] }, at, errors) => {
    for (const [i, { name = "", weight = 0 }] of resources.entries()) {
      const path = `${at}.resources[${i}]`;
      if (name === "") errors.required(`${path}.name`);
      else if (resources.findIndex((one) => one.name === name) < i)
        errors.duplicate(`${path}.name`, name);
      if (weight !== 0 && weight !== 1) errors.invalid(`${path}.weight`, weight, "must be 1");
    }
  },
  settings: ({ resources = [] }) =>
    resources.length === 0 ? {} : { balancedResources: resources.map(({ name = "" }) => name) },
};

const NEIGHBOURS: ArgsDefinition<InterPodAffinityArgs> = {
  check: checkFields<InterPodAffinityArgs>({ hardPodAffinityWeight: within(0, 100) }),
  settings: ({ hardPodAffinityWeight = 1, ignorePreferredTermsOfExistingPods = false }) => ({
    neighbours: { hardPodAffinityWeight, ignorePreferredTermsOfExistingPods },
  }),
};

const NO_SELECTOR: Check<TopologySpreadConstraint> = ({ labelSelector }, at, errors) => {
  const why = "constraint must not define a selector, as they deduced for each pod";
  if (labelSelector) errors.forbidden(`${at}.labelSelector`, why);
};

const SPREAD: ArgsDefinition<PodTopologySpreadArgs> = {
  check: ({ defaultingType = "System", defaultConstraints = [] }, at, errors) => {
    const path = `${at}.defaultingType`;
    if (defaultingType !== "System" && defaultingType !== "List")
      errors.notSupported(path, defaultingType, ["List", "System"]);
    else if (defaultingType === "System" && defaultConstraints.length > 0)
      errors.invalid(path, defaultingType, "when .defaultConstraints are not empty");
    combineChecks(checkEach(NO_SELECTOR), checkSpread)(
      defaultConstraints,
      `${at}.defaultConstraints`,
      errors,
    );
  },
  settings: ({ defaultingType, defaultConstraints = [] }) =>
    defaultingType === "List" ? { spread: defaultConstraints } : {},
};

const AFFINITY: ArgsDefinition<NodeAffinityArgs> = {
  check: checkFields<NodeAffinityArgs>({ addedAffinity: checkNodeAffinity }),
  settings: ({ addedAffinity = {} }) => ({ addedAffinity }),
};

const PREEMPTION: ArgsDefinition<DefaultPreemptionArgs> = {
  check: (args, at, errors) => {
    const { minCandidateNodesPercentage: share = 10, minCandidateNodesAbsolute: count = 100 } =
      args;
    within(0, 100)(share, `${at}.minCandidateNodesPercentage`, errors);
    if (count < 0)
      errors.invalid(`${at}.minCandidateNodesAbsolute`, count, "not in valid range [0, inf)");
    if (share === 0 && count === 0) {
      const why = "cannot be zero at the same time as minCandidateNodesAbsolute";
      errors.invalid(`${at}.minCandidateNodesPercentage`, share, why);
    }
  },
  settings: ({ minCandidateNodesPercentage = 10, minCandidateNodesAbsolute = 100 }) => ({
    preemption: { minCandidateNodesPercentage, minCandidateNodesAbsolute },
  }),
};

/**
 * Arguments of VolumeBinding. There is no timeout for binding volumes: the pod is tried again
 * whenever a volume changes.
 */
const VOLUMES: ArgsDefinition<VolumeBindingArgs> = {
  check: ({ bindTimeoutSeconds = 600 }, at, errors) => {
    const why = "this scheduler does not limit the time for binding volumes: remove this field";
    if (bindTimeoutSeconds !== 600)
      errors.invalid(`${at}.bindTimeoutSeconds`, bindTimeoutSeconds, why);
  },
  settings: () => ({}),
};

/** Argument definitions by plugin. All other plugins have no arguments. */
export const PLUGIN_ARGS: ReadonlyMap<string, ArgsDefinition<object>> = new Map<
  string,
  ArgsDefinition<object>
>([
  ["NodeResourcesFit", FIT],
  ["NodeResourcesBalancedAllocation", BALANCED],
  ["InterPodAffinity", NEIGHBOURS],
  ["PodTopologySpread", SPREAD],
  ["NodeAffinity", AFFINITY],
  ["DefaultPreemption", PREEMPTION],
  ["VolumeBinding", VOLUMES],
]);
