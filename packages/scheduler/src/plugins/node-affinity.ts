/**
 * Checks spec.nodeSelector and spec.affinity.nodeAffinity. A node must match at least one of the
 * affinity's terms.
 */
import type { Node, NodeSelectorTerm, Pod } from "@sagong/api/gen/core-v1";
import { matchesTerm } from "@sagong/api/selectors";
import {
  type NodeLocalFilterPlugin,
  normalizeByMax,
  type Refusal,
  type ScorePlugin,
} from "../framework/plugin.ts";

const REFUSAL: Refusal = {
  reasons: ["node(s) didn't match Pod's node affinity/selector"],
  resolvable: false,
};

export const nodeAffinity: NodeLocalFilterPlugin & ScorePlugin = {
  name: "NodeAffinity",
  helpedBy: ["node-added", "node-labels"],
  weight: 2,
  isLocal: true,
  sign: ({ pod: { spec } }) => JSON.stringify([spec?.nodeSelector, spec?.affinity?.nodeAffinity]),
  helps: ({ pod }, { node, nodeBefore }) => {
    const isWanted = requiredNodeAffinity(pod);
    return !!node && (!isWanted || (isWanted(node.node) && !(nodeBefore && isWanted(nodeBefore))));
  },
  nodeNames: ({ pod }) => {
    const terms = requiredTerms(pod)?.map(namesOfTerm) ?? [];
    // A term without node names allows all nodes.
    const named = terms.filter((names) => names !== undefined);
    if (terms.length === 0 || named.length < terms.length) return undefined;
    return new Set(named.flatMap((names) => [...names]));
  },
  filter: ({ pod }) => {
    const isWanted = requiredNodeAffinity(pod);
    return isWanted && (({ node }) => (isWanted(node) ? undefined : REFUSAL));
  },
  score: ({ pod }) => {
    const { nodeAffinity: affinity } = pod.spec?.affinity ?? {};
    const preferred = affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    if (preferred.length === 0) return undefined;
    return {
      score: ({ node }) =>
        preferred
          .filter(({ preference }) => matchesTerm(preference, node))
          .reduce((sum, { weight }) => sum + weight, 0),
      normalize: (scores) => normalizeByMax(scores, { reverse: false }),
    };
  },
};

/**
 * Returns a function that checks a node against the pod's own requirements. Undefined if all nodes
 * are allowed.
 */
export function requiredNodeAffinity(pod: Pod): ((node: Node) => boolean) | undefined {
  const selector = Object.entries(pod.spec?.nodeSelector ?? {});
  const terms = requiredTerms(pod);
  if (selector.length === 0 && !terms) return undefined;
  return (node) => {
    const { labels = {} } = node.metadata;
    if (!selector.every(([key, value]) => labels[key] === value)) return false;
    return !terms || terms.some((term) => matchesTerm(term, node));
  };
}

function requiredTerms({ spec }: Pod): readonly NodeSelectorTerm[] | undefined {
  const { requiredDuringSchedulingIgnoredDuringExecution: required } =
    spec?.affinity?.nodeAffinity ?? {};
  return required?.nodeSelectorTerms;
}

/** The intersection of all `metadata.name in …` expressions in a term. */
function namesOfTerm({ matchFields = [] }: NodeSelectorTerm): ReadonlySet<string> | undefined {
  let common: ReadonlySet<string> | undefined;
  for (const { key, operator, values = [] } of matchFields) {
    if (key !== "metadata.name" || operator !== "In") continue;
    const known = common;
    common = new Set(known ? values.filter((name) => known.has(name)) : values);
  }
  return common;
}
