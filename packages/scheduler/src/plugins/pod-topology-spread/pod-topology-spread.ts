import type { FilterPlugin, ScorePlugin } from "../../framework/plugin.ts";
import { mayAffectSkew, spreadFilter } from "./filter.ts";
import { spreadScorer } from "./score.ts";

/**
 * Spreads similar pods over hosts, zones and other domains (kube-scheduler's PodTopologySpread).
 */
export const podTopologySpread: FilterPlugin & ScorePlugin = {
  name: "PodTopologySpread",
  helpedBy: [
    "node-added",
    "node-labels",
    "node-removed",
    "node-taints",
    "pod-added",
    "pod-labels",
    "pod-removed",
  ],
  weight: 2,
  sign: ({ namespace, labels, pod: { spec } }) =>
    JSON.stringify([
      namespace,
      labels,
      spec?.topologySpreadConstraints,
      spec?.nodeSelector,
      spec?.affinity?.nodeAffinity,
      spec?.tolerations,
    ]),
  helps: mayAffectSkew,
  filter: spreadFilter,
  score: spreadScorer,
};
