// The probes with which components examine their machine, for `sagong doctor`.
export { type ListedCertificate, listCertificates } from "@sagong/client/pki/list-certificates";
export { systemServers } from "@sagong/network/dns/upstream/forwarder";
export { runTool } from "@sagong/network/nftables/run-tool";
export {
  findFirewallBlocks,
  type FirewallBlock,
} from "@sagong/node/agent/network/find-firewall-blocks";
export {
  groupsObstacle,
  hasUnifiedGroups,
  listCgroupMounts,
} from "@sagong/node/agent/runtime/cgroups/find-cgroups";
export { NodeMonitor } from "@sagong/node/agent/runtime/oci/monitor/node-monitor";
export {
  canHaveOwnUsers,
  hasOverlay,
  overlayTrial,
} from "@sagong/node/agent/runtime/oci/requirements";
export { findTool, versionIn } from "@sagong/node/agent/runtime/oci/runc";
export { canOwnFiles } from "@sagong/node/agent/runtime/process/view/own-files";
export {
  type RootlessObstacle,
  rootlessObstacles,
} from "@sagong/node/agent/runtime/rootless/rootless-obstacles";
export { DOCKER_HUB } from "@sagong/node/images/format/image-reference";
export { HttpClient } from "@sagong/node/images/registry-client/http-client";
export { RegistryClient } from "@sagong/node/images/registry-client/registry-client";
export {
  endpointsOf,
  type RegistryEndpoint,
} from "@sagong/node/images/registry-client/registry-settings";
