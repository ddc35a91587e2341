import type { FilterPlugin, Refusal } from "../framework/plugin.ts";

const REFUSAL: Refusal = {
  reasons: ["node(s) didn't match the requested node name"],
  resolvable: false,
};

/** Allows only the node that the pod names, if it names one. */
export const nodeName: FilterPlugin = {
  name: "NodeName",
  helpedBy: ["node-added"],
  isLocal: true,
  sign: ({ pod }) => pod.spec?.nodeName ?? "",
  helps: ({ pod }, { node }) => node?.node.metadata.name === pod.spec?.nodeName,
  filter: ({ pod }) => {
    const wanted = pod.spec?.nodeName;
    if (!wanted) return undefined;
    return ({ node }) => (node.metadata.name === wanted ? undefined : REFUSAL);
  },
};
