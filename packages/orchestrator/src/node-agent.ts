// The node agent. This separate entry point does not load the other components.
export { startNodeAgent, type NodeAgent } from "@sagong/node/agent/agent";
export type { NodeAgentOptions } from "@sagong/node/agent/agent-options";
export {
  EVICTION_DEFAULTS,
  type EvictionOptions,
} from "@sagong/node/agent/pressure/eviction-manager";
export {
  parseGracePeriods,
  parseMinimumReclaim,
  parseThresholds,
} from "@sagong/node/agent/pressure/thresholds";
export {
  checkVerification,
  type ImageVerification,
  VERIFICATION_DEFAULT,
  VERIFICATION_POLICIES,
} from "@sagong/node/agent/pod/images/verification-policy";
export { removeMountedFolder, unmountBelow } from "@sagong/node/agent/pod/volumes/mounts";
export { removeNode } from "@sagong/node/agent/node-status/remove-node";
export { endOrphanedPods } from "@sagong/node/agent/pods/end-orphaned-pods";
export { hostEnvironment } from "@sagong/node/agent/host-environment";
export { openProcessRuntime } from "@sagong/node/agent/runtime/process/process-runtime";
export { type NodeRuntimeOptions, openNodeRuntime } from "@sagong/node/agent/runtime/open-runtime";
export {
  HOST_PROCESS_POLICIES,
  type HostProcessPolicy,
  RUNTIME_KINDS,
  type RuntimeKind,
  type WantedRuntime,
} from "@sagong/node/agent/runtime/runtime-kind";
export { findRunc } from "@sagong/node/agent/runtime/oci/runc";
export { ociObstacle } from "@sagong/node/agent/runtime/oci/requirements";
export {
  hasGroupsWithoutRoot,
  hasManyIds,
  userNamespaceEntrance,
  userNamespaceObstacle,
} from "@sagong/node/agent/runtime/rootless/entrance";
export { hostSecrets } from "@sagong/node/agent/runtime/process/view/host-secrets";
export { readHostUser } from "@sagong/node/agent/runtime/rootless/host-user";
export { readDockerConfig } from "@sagong/node/images/registry-client/credentials";
export { defaultStoreFolder } from "@sagong/node/images/store/default-folder";
export { CNI_BIN_DIRS } from "@sagong/node/agent/runtime/network/cni-network";
export { requirePodNetworks } from "@sagong/node/agent/runtime/network/requirements";
export { readNetworkList } from "@sagong/node/agent/runtime/network/cni-config";
export { tryContainer } from "@sagong/node/agent/pod-check/try-container";
