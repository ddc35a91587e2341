import type { Node } from "../gen/core-v1.ts";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
/**
 * The annotation that marks a Node as a Sagong machine (cluster/src/machine/machine-messages.ts).
 */
const MACHINE = "sagong.dev/machine";

/**
 * Returns the command that removes a node whose machine is permanently gone. A Sagong control plane
 * machine also has a store member, which counts towards the quorum until it is removed.
 */
export function removeNodeCommand({ metadata }: Pick<Node, "metadata">): string {
  const { name = "", labels = {}, annotations = {} } = metadata;
  const isMachine = annotations[MACHINE] !== undefined && labels[CONTROL_PLANE] !== undefined;
  return isMachine
    ? `sagong node remove ${name}, on another machine of the control plane`
    : `kubectl delete node ${name}`;
}
