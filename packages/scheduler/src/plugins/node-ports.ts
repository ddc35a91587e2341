import { portsConflict } from "../framework/host-ports.ts";
import type { NodeLocalFilterPlugin, Refusal } from "../framework/plugin.ts";

const REFUSAL: Refusal = {
  reasons: ["node(s) didn't have free ports for the requested pod ports"],
  resolvable: true,
};

/**
 * Refuses a node on which another pod uses the same host port and protocol at an overlapping
 * address.
 */
export const nodePorts: NodeLocalFilterPlugin = {
  name: "NodePorts",
  helpedBy: ["node-added", "pod-removed"],
  isLocal: true,
  sign: ({ hostPorts }) => JSON.stringify(hostPorts),
  helps: ({ hostPorts }, { event, pod }) =>
    event !== "pod-removed" ||
    !pod ||
    pod.hostPorts.some((freed) => hostPorts.some((wanted) => portsConflict(wanted, freed))),
  filter: ({ hostPorts }) => {
    if (hostPorts.length === 0) return undefined;
    return (node) => {
      for (const used of node.hostPorts()) {
        if (hostPorts.some((wanted) => portsConflict(wanted, used))) return REFUSAL;
      }
      return undefined;
    };
  },
};
