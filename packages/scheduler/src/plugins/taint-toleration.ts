import { tolerates } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Node, Pod, Taint } from "@sagong/api/gen/core-v1";
import {
  type FilterPlugin,
  normalizeByMax,
  type Refusal,
  type ScorePlugin,
} from "../framework/plugin.ts";

const REFUSAL: Refusal = { reasons: ["node(s) had untolerated taint(s)"], resolvable: false };

/** Respects taints: NoSchedule and NoExecute exclude a node, PreferNoSchedule lowers its score. */
export const taintToleration: FilterPlugin & ScorePlugin = {
  name: "TaintToleration",
  helpedBy: ["node-added", "node-taints"],
  weight: 3,
  isLocal: true,
  sign: ({ pod }) => writeJson(pod.spec?.tolerations ?? []),
  helps: ({ pod }, { node, nodeBefore }) =>
    !!node &&
    !hasBlockingTaint(pod, node.node) &&
    (!nodeBefore || hasBlockingTaint(pod, nodeBefore)),
  filter:
    ({ pod }) =>
    ({ node }) =>
      hasBlockingTaint(pod, node) ? REFUSAL : undefined,
  score: ({ pod }) => ({
    score: ({ node }) => findUntoleratedTaints(pod, node, ["PreferNoSchedule"]).length,
    normalize: (scores) => normalizeByMax(scores, { reverse: true }),
  }),
};

/** Whether the node has a taint that excludes the pod. */
export function hasBlockingTaint(pod: Pod, node: Node): boolean {
  return findUntoleratedTaints(pod, node, ["NoSchedule", "NoExecute"]).length > 0;
}

/** The node's taints with these effects that the pod does not tolerate. */
export function findUntoleratedTaints(
  pod: Pod,
  node: Node,
  effects: readonly string[],
): readonly Taint[] {
  const taints = node.spec?.taints ?? [];
  return taints.filter((one) => effects.includes(one.effect) && !tolerates(pod, one));
}
