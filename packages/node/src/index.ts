/** The node agent. */
export { type NodeAgent, startNodeAgent } from "./agent/agent.ts";
export type { NodeAgentOptions } from "./agent/agent-options.ts";
export { hostEnvironment } from "./agent/host-environment.ts";
export { findFirewallBlocks, type FirewallBlock } from "./agent/network/find-firewall-blocks.ts";
export type { NodeFacts } from "./agent/node-object.ts";
export { Heartbeat } from "./agent/node-status/heartbeat.ts";
export { tryContainer } from "./agent/pod-check/try-container.ts";
export {
  checkVerification,
  type ImageVerification,
  VERIFICATION_DEFAULT,
  VERIFICATION_POLICIES,
} from "./agent/pod/images/verification-policy.ts";
export { endOrphanedPods } from "./agent/pods/end-orphaned-pods.ts";
export { StatusManager } from "./agent/pods/status-manager.ts";
export { EVICTION_DEFAULTS, type EvictionOptions } from "./agent/pressure/eviction-manager.ts";
export {
  parseGracePeriods,
  parseMinimumReclaim,
  parseThresholds,
} from "./agent/pressure/thresholds.ts";
export { AGENT_ROUTES, AgentServer } from "./agent/server/agent-server.ts";
export { StreamServer } from "./agent/server/streams/stream-server.ts";
export { removeNode } from "./agent/shutdown/remove-node.ts";
export type { Signals } from "./agent/stats/signals.ts";
export { volumeFolder } from "./agent/storage/volume-folder.ts";
export { requireWireguard } from "./agent/network/wireguard-device.ts";
