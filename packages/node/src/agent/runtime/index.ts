/** Container runtimes, and what they need from a machine. */
export { whyCgroupsUnavailable, usesCgroupV2, isCgroupMount } from "./cgroups/find-cgroups.ts";
export { readMachineLimits } from "./cgroups/machine-limits.ts";
export { readHostUser } from "./host-user.ts";
export type { ContainerConfig } from "./model/container-config.ts";
export type { ContainerState } from "./model/container-state.ts";
export type { PodSandboxConfig } from "./model/pod-sandbox.ts";
export { removeMountedFolder, unmountBelow } from "./mounts.ts";
export { readNetworkList } from "./network/cni-config.ts";
export { BRIDGE_PREFIX, CNI_BIN_DIRS } from "./network/cni-network.ts";
export { requirePodNetworks, whyNoPodNetworks } from "./network/requirements.ts";
export { NodeMonitor } from "./oci/monitor/node-monitor.ts";
export {
  hasOverlay,
  whyOciUnavailable,
  overlayProbeCommand,
  supportsUserNamespaces,
} from "./oci/requirements.ts";
export { findRunc, findTool, parseVersion } from "./oci/runc.ts";
export { type NodeRuntimeDependencies, openNodeRuntime } from "./open-runtime.ts";
export { openProcessRuntime } from "./process/process-runtime.ts";
export { readProcBytes } from "./proc-files.ts";
export { hostSecrets } from "./process/view/host-secrets.ts";
export { canOverrideFiles } from "./process/view/own-files.ts";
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
} from "./rootless/entrance.ts";
export {
  examineTun,
  combineFixes,
  formatProblems,
  type RootlessProblem,
  findRootlessProblems,
} from "./rootless/rootless-obstacles.ts";
export { type ContainerRuntime, RuntimeError } from "./runtime.ts";
export {
  HOST_PROCESS_POLICIES,
  type HostProcessPolicy,
  type RequestedRuntime,
  RUNTIME_KINDS,
  type RuntimeKind,
} from "./runtime-kind.ts";
