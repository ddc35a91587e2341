/** Container runtimes, and what they need from a machine. */
export { whyCgroupsUnavailable, usesCgroupV2, isCgroupMount } from "./cgroups/find-cgroups.js";
export { readMachineLimits } from "./cgroups/machine-limits.js";
export { readHostUser } from "./host-user.js";
export type { ContainerConfig } from "./model/container-config.js";
export type { ContainerState } from "./model/container-state.js";
export type { PodSandboxConfig } from "./model/pod-sandbox.js";
export { removeMountedFolder, unmountBelow } from "./mounts.js";
export { readNetworkList } from "./network/cni-config.js";
export { BRIDGE_PREFIX, CNI_BIN_DIRS } from "./network/cni-network.js";
export { requirePodNetworks, whyNoPodNetworks } from "./network/requirements.js";
export { NodeMonitor } from "./oci/monitor/node-monitor.js";
export {
  hasOverlay,
  whyOciUnavailable,
  overlayProbeCommand,
  supportsUserNamespaces,
} from "./oci/requirements.js";
export { findRunc, findTool, parseVersion } from "./oci/runc.js";
export { type NodeRuntimeDependencies, openNodeRuntime } from "./open-runtime.js";
export { openProcessRuntime } from "./process/process-runtime.js";
export { readProcBytes } from "./proc-files.js";
export { hostSecrets } from "./process/view/host-secrets.js";
export { canOverrideFiles } from "./process/view/own-files.js";
export {
  clusterNamespacePrefix,
  nsenterPrefix,
  findLeftoverContainers,
  hasRunningComponents,
  hasRootlessCgroups,
  hasSubordinateIds,
  unshareCommand,
  userNamespacePrefix,
  whyUserNamespaceUnavailable,
} from "./rootless/entrance.js";
export {
  examineTun,
  combineFixes,
  formatProblems,
  type RootlessProblem,
  findRootlessProblems,
} from "./rootless/rootless-obstacles.js";
export { type ContainerRuntime, RuntimeError } from "./runtime.js";
export {
  HOST_PROCESS_POLICIES,
  type HostProcessPolicy,
  type RequestedRuntime,
  RUNTIME_KINDS,
  type RuntimeKind,
} from "./runtime-kind.js";
