import type { Pod } from "@sagong/api/gen/core-v1";
import { mayRestartAll } from "@sagong/api/types";
import type { FilterPlugin, Refusal } from "../framework/plugin.ts";

const REFUSAL: Refusal = {
  reasons: ["node(s) didn't match Pod's required features"],
  resolvable: false,
};

/** Refuses nodes whose agents are too old for the pod (KEP-5328). */
export const nodeDeclaredFeatures: FilterPlugin = {
  name: "NodeDeclaredFeatures",
  helpedBy: ["node-added", "node-features"],
  isLocal: true,
  sign: ({ pod }) => String(neededFeature(pod)),
  filter: ({ pod }) => {
    const needed = neededFeature(pod);
    if (needed === undefined) return undefined;
    return ({ node }) => (node.status?.declaredFeatures?.includes(needed) ? undefined : REFUSAL);
  },
};

/**
 * Returns the node feature that a new pod needs. Other features matter only when a running pod
 * changes, and then the API server checks them.
 */
function neededFeature({ spec }: Pod): string | undefined {
  const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  return containers.some(mayRestartAll) ? "RestartAllContainersOnContainerExits" : undefined;
}
