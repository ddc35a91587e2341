/** Requests to a node's agent. */
export { type AgentAddress, agentAddress } from "./agent-address.ts";
export { connectToAgent, type NodeClient } from "./connect-to-agent.ts";
export type { KubeletConfiguration } from "./kubelet-configuration.ts";
export { requestAgent } from "./request-agent.ts";
export { KEPT_LINES_HEADER, KEPT_RUN_BYTES, type RunIdentity, runLogPath } from "./run-logs.ts";
export type {
  FsStats,
  InterfaceStats,
  MachineStats,
  PodNetworkStats,
  PodStats,
  StatsSummary,
} from "./stats-summary.ts";
export {
  addHistories,
  type ResourceHistory,
  USAGE_STEP_MS,
  USAGE_STEPS,
  type UsageHistory,
  type UsageReport,
  type UsageSeries,
} from "./usage-history.ts";
