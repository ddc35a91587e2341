/** The node agent. */
export { type NodeAgent, startNodeAgent } from "./agent/agent.js";
export type { NodeAgentOptions } from "./agent/agent-options.js";
export { hostEnvironment } from "./agent/host-environment.js";
export { loadBridgeFilterWithoutRoot } from "./agent/network/bridged-packets.js";
export { findFirewallBlocks, type FirewallBlock } from "./agent/network/find-firewall-blocks.js";
export type { NodeFacts } from "./agent/node-object.js";
export { Heartbeat } from "./agent/node-status/heartbeat.js";
export { tryContainer } from "./agent/pod-check/try-container.js";
export {
  checkVerification,
  type ImageVerification,
  VERIFICATION_DEFAULT,
  VERIFICATION_POLICIES,
} from "./agent/pod/images/verification-policy.js";
export { endOrphanedPods } from "./agent/pods/end-orphaned-pods.js";
export { StatusManager } from "./agent/pods/status-manager.js";
export { EVICTION_DEFAULTS, type EvictionOptions } from "./agent/pressure/eviction-manager.js";
export {
  parseGracePeriods,
  parseMinimumReclaim,
  parseThresholds,
} from "./agent/pressure/thresholds.js";
export { AGENT_ROUTES, AgentServer } from "./agent/server/agent-server.js";
export { StreamServer } from "./agent/server/streams/stream-server.js";
export { removeNode } from "./agent/shutdown/remove-node.js";
export type { Signals } from "./agent/stats/signals.js";
export { volumeFolder } from "./agent/storage/volume-folder.js";
export { requireWireguard } from "./agent/network/wireguard-device.js";
