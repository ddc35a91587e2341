/** Parts of a cluster, for the command line. Not a public API. */
export { waitUntil } from "./machine/control-plane-admin.js";
export { readBackupFlags } from "./backup/backup-archive.js";
export {
  ADMISSION_COMMAND,
  FIREWALL_ALLOW,
  parseAllowedRanges,
} from "./firewall/allowed-ranges.js";
export { Firewall, removeFirewall } from "./firewall/firewall.js";
export { updateProtection } from "./firewall/protection.js";
export { type KeptFlags, readKeptFlags, writeKeptFlags } from "./layout/kept-flags.js";
export { hostOfUrl } from "./layout/machine-layout.js";
export { replaceMemberData } from "./backup/replace-member-data.js";
export { saveBackup } from "./backup/save-backup.js";
export type { BackupSchedule } from "./layout/backup-schedule.js";
export {
  findTakenPorts,
  freePortOffset,
  ingressPortWarnings,
  isPortFree,
} from "./layout/check-ports.js";
export { claimAddresses } from "./layout/claim-addresses.js";
export { claimDataDir } from "./layout/claim-data-dir.js";
export { claimPodRange } from "./layout/claim-pod-range.js";
export {
  isNetworkChosen,
  readMachineRecord,
  readRecord,
  recordedSimulatedNodes,
  readNodeCount,
  recordedMembers,
  recordedNetwork,
} from "./layout/cluster-record.js";
export { componentsOf, POD_SHUTDOWN_MS } from "./layout/component-commands.js";
export {
  clusterProcess,
  findStoppingProcess,
  isInUse,
  lockDataDir,
  markReady,
  markStopping,
  waitForRelease,
} from "./layout/data-dir-lock.js";
export { explainDiskError } from "./layout/disk-error.js";
export {
  lastPortOffset,
  readEnvironmentFile,
  SCHEDULER_CONFIG,
  writeEnvironmentFile,
} from "./layout/environment-file.js";
export { addressOnMachine, type ClusterLayout, clusterLayout, HOST } from "./layout/layout.js";
export { hasRun } from "./layout/lost-members.js";
export {
  defaultAddress,
  findUnroutedRanges,
  isAssigned,
  machineAddress,
} from "./layout/machine-address.js";
export type { MachineSettings } from "./layout/machine-record.js";
export {
  hostNetwork,
  NETWORK_KINDS,
  type NetworkKind,
  OWN_ADDRESS,
  podNetwork,
  podsReachServices,
} from "./layout/network.js";
export { checkComponentOptions } from "./layout/check-component-options.js";
export { networkOfStore } from "./layout/network-of-store.js";
export {
  checkClusterOptions,
  ClusterError,
  type ClusterOptions,
  PORT_OFFSET_MAX,
  PROXY_MODES,
  type Protection,
} from "./layout/options.js";
export { chooseNodes, PODS_NEED_WSL } from "./layout/choose-nodes.js";
export {
  claimDevFolder,
  emptyDevFolder,
  listOwnEntries,
  recordUserFiles,
  removeOwnFiles,
} from "./layout/own-files.js";
export { privilegedPortCommand, substitutePort } from "./layout/privileged-ports.js";
export { applyPublicPorts } from "./layout/public-ports.js";
export { removeDataDir } from "./layout/remove-data-dir.js";
export { removeFolder } from "./layout/remove-folder.js";
export { withStartTurn } from "./layout/start-turn.js";
export { awaitAddressChange } from "./machine/address-watch.js";
export { type ControlPlaneAdmin, openControlPlaneAdmin } from "./machine/control-plane-admin.js";
export { joinCommands } from "./machine/join-commands.js";
export { CONTROL_PLANE_LABEL } from "./machine/machine-messages.js";
export { MachineRemovedError, MachineTasks } from "./machine/machine-tasks.js";
export {
  type FirstMachineOptions,
  joinMachine,
  type OpenedMachine,
  openMachine,
  saveApiServerArgs,
} from "./machine/open-machine.js";
export { startClusterFirewall } from "./machine/cluster-firewall.js";
export { addClusterAddress, removeClusterAddress } from "./machine/own-address.js";
export { removeMachine } from "./machine/remove-machine.js";
export { restoreMachine } from "./machine/restore-machine.js";
export { runMachine } from "./machine/run-machine.js";
export { upgradeMachines } from "./machine/upgrade-machines.js";
export { ALLOCATOR_SETTINGS } from "./run/allocator-settings.js";
export { stopCluster, waitForClusterReady } from "./run/cluster-process.js";
export { type CommandContext, commandContext } from "./run/command-context.js";
export { DiskWatch } from "./run/disk-watch.js";
export { SpaceAlarm } from "./run/space-alarm.js";
export { missingForImages, requireImages } from "./run/node-namespaces.js";
export { checkLimits } from "./run/check-limits.js";
export { describeMissingFeatures } from "./run/missing-features.js";
export { chooseNetwork, needsUserNamespace } from "./run/pod-networks.js";
export { Progress } from "./run/progress.js";
export { forwardDatagrams, type Relay } from "./run/rootless/relay.js";
export { MACHINE_SOCKETS } from "./run/rootless/sockets.js";
export { runProcesses } from "./run/run-processes.js";
export type { ClusterDependencies, RunningCluster } from "./run/running-cluster.js";
export { type ClusterFlags, ignoredFlagsWarning } from "./run/running-flags.js";
export {
  type BackgroundCluster,
  isRunning,
  runInBackground,
  startDetached,
  waitForExistingCluster,
} from "./run/start-detached.js";
export type { StepDependencies, WaitDependencies } from "./step-dependencies.js";
