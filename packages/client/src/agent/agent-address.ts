/** Reads the address and the supported protocols of a node's agent from the node's status. */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";

export interface AgentAddress {
  /** The agent's node. */
  readonly nodeName: string;
  readonly host: string;
  readonly port: number;
  /** Whether the agent is Kubernetes' kubelet instead of Sagong's agent. */
  readonly isKubelet: boolean;
  /**
   * Whether the agent knows the newest WebSocket protocols: version 5 of exec and attach, and
   * port-forward. Kubelets know them since Kubernetes 1.36.
   */
  readonly hasNewProtocols: boolean;
}

/** The feature that a kubelet declares in its node's status if it supports these protocols. */
const NEW_PROTOCOLS = "ExtendWebSocketsToKubelet";

/** Undefined if the status contains no address. */
export function agentAddress(node: Stored<Node>): AgentAddress | undefined {
  const { metadata, status } = node;
  const host = status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
  const port = status?.daemonEndpoints?.kubeletEndpoint?.Port;
  if (!host || !port) return undefined;
  const isKubelet = runsKubelet(node);
  const { declaredFeatures = [] } = status;
  const hasNewProtocols = !isKubelet || declaredFeatures.includes(NEW_PROTOCOLS);
  return { nodeName: metadata.name, host, port, isKubelet, hasNewProtocols };
}

/**
 * Whether Kubernetes' kubelet has registered the node. Sagong's agents put their own name in the
 * version.
 */
function runsKubelet({ status }: Node): boolean {
  const version = status?.nodeInfo?.kubeletVersion;
  return version !== undefined && version !== "" && !version.includes("sagong");
}
