/** Marks of simulated nodes. No machine and no agent exists for such a node. */
import type { Node, Taint } from "../gen/core-v1.ts";

/** Label of every simulated node, with the value `true`. */
export const SIMULATED = "sagong.dev/simulated";

/** Label selector for all other nodes. */
export const REAL_NODES: string = `${SIMULATED}!=true`;

/** Keeps ordinary pods away from simulated nodes. */
export const SIMULATED_TAINT: Taint = { key: SIMULATED, value: "true", effect: "NoSchedule" };

export function isSimulatedNode({ metadata }: Pick<Node, "metadata">): boolean {
  return metadata.labels?.[SIMULATED] === "true";
}
