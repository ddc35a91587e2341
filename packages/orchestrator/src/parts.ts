/** Parts of a cluster, for the command line. Not a public API. */
export { waitUntil } from "./machine/control-plane-admin.ts";
export {
  type MachineBackup,
  readBackupFlags,
  readMachineContents,
} from "./backup/machine-backup.ts";
export {
  ADMISSION_COMMAND,
  FIREWALL_ALLOW,
  parseAllowedRanges,
} from "./firewall/allowed-ranges.ts";
export { Firewall, removeFirewall } from "./firewall/firewall.ts";
export { updateProtection } from "./firewall/protection.ts";
export { type KeptFlags, readKeptFlags, writeKeptFlags } from "./layout/kept-flags.ts";
export { hostOfUrl } from "./layout/machine-layout.ts";
export { describeLeftFolder, listClusterFolders } from "./backup/left-volumes.ts";
export { replaceMemberData } from "./backup/replace-member-data.ts";
export { saveBackup } from "./backup/save-backup.ts";
export type { BackupSchedule } from "./layout/backup-schedule.ts";
export {
  findTakenPorts,
  freePortOffset,
  ingressPortWarnings,
  isPortFree,
} from "./layout/check-ports.ts";
export { claimAddresses } from "./layout/claim-addresses.ts";
export { checkClusterRecord } from "./layout/check-cluster-record.ts";
export { checkNewFolder, claimDataDir } from "./layout/claim-data-dir.ts";
export { claimPodRange } from "./layout/claim-pod-range.ts";
export {
  isNetworkChosen,
  readMachineRecord,
  readRecord,
  recordedSimulatedNodes,
  isStoreOnlyFolder,
  readNodeCount,
  recordedMembers,
  recordedNetwork,
} from "./layout/cluster-record.ts";
export { componentsOf, POD_SHUTDOWN_MS } from "./layout/component-commands.ts";
export {
  clusterProcess,
  findStoppingProcess,
  isInUse,
  lockDataDir,
  markReady,
  markStopping,
  waitForRelease,
} from "./layout/data-dir-lock.ts";
export { explainDiskError } from "./layout/disk-error.ts";
export {
  lastPortOffset,
  readEnvironmentFile,
  SCHEDULER_CONFIG,
  writeEnvironmentFile,
} from "./layout/environment-file.ts";
export { addressOnMachine, type ClusterLayout, clusterLayout, HOST } from "./layout/layout.ts";
export { findMembersWithoutData, hasRun } from "./layout/lost-members.ts";
export {
  defaultAddress,
  findUnroutedRanges,
  isAssigned,
  machineAddress,
} from "./layout/machine-address.ts";
export type { MachineSettings } from "./layout/machine-record.ts";
export {
  hostNetwork,
  NETWORK_KINDS,
  type NetworkKind,
  OWN_ADDRESS,
  podNetwork,
  podsReachServices,
} from "./layout/network.ts";
export { checkComponentOptions } from "./layout/check-component-options.ts";
export { networkOfStore } from "./layout/network-of-store.ts";
export {
  checkClusterOptions,
  ClusterError,
  type ClusterOptions,
  PORT_OFFSET_MAX,
  PROXY_MODES,
  type Protection,
} from "./layout/options.ts";
export { chooseNodes, PODS_NEED_WSL } from "./layout/choose-nodes.ts";
export {
  claimToolFolder,
  emptyToolFolder,
  listOwnEntries,
  recordUserFiles,
  removeOwnFiles,
} from "./layout/own-files.ts";
export { privilegedPortCommand, substitutePort } from "./layout/privileged-ports.ts";
export { applyPublicPorts } from "./layout/public-ports.ts";
export { removeDataDir } from "./layout/remove-data-dir.ts";
export { removeFolder } from "./layout/remove-folder.ts";
export { withStartTurn } from "./layout/start-turn.ts";
export { awaitAddressChange } from "./machine/address-watch.ts";
export { type ControlPlaneAdmin, openControlPlaneAdmin } from "./machine/control-plane-admin.ts";
export { joinCommands } from "./machine/join-commands.ts";
export { CONTROL_PLANE_LABEL } from "./machine/machine-messages.ts";
export { MachineRemovedError, MachineTasks } from "./machine/machine-tasks.ts";
export {
  type FirstMachineOptions,
  joinMachine,
  type OpenedMachine,
  openMachine,
  saveApiServerArgs,
} from "./machine/open-machine.ts";
export { startClusterFirewall } from "./machine/cluster-firewall.ts";
export { addClusterAddress, removeClusterAddress } from "./machine/own-address.ts";
export { removeMachine } from "./machine/remove-machine.ts";
export { restoreMachine } from "./machine/restore-machine.ts";
export { runMachine } from "./machine/run-machine.ts";
export { upgradeMachines } from "./machine/upgrade-machines.ts";
export { stopCluster, waitForClusterReady } from "./run/cluster-process.ts";
export { type CommandContext, commandContext } from "./run/command-context.ts";
export { DiskWatch } from "./run/disk-watch.ts";
export { SpaceAlarm } from "./run/space-alarm.ts";
export { missingForImages, requireImages } from "./run/node-namespaces.ts";
export { checkLimits } from "./run/check-limits.ts";
export { describeMissingFeatures } from "./run/missing-features.ts";
export { chooseNetwork, needsUserNamespace } from "./run/pod-networks.ts";
export { Progress } from "./run/progress.ts";
export { forwardDatagrams, type Relay } from "./run/rootless/relay.ts";
export { MACHINE_SOCKETS } from "./run/rootless/sockets.ts";
export { runStoreProcesses } from "./run/run-store-processes.ts";
export { runProcesses } from "./run/run-processes.ts";
export type { ClusterDependencies, RunningCluster } from "./run/running-cluster.ts";
export { type ClusterFlags, ignoredFlagsWarning } from "./run/running-flags.ts";
export {
  type BackgroundCluster,
  isRunning,
  RelayedStartError,
  runInBackground,
  startDetached,
  waitForExistingCluster,
} from "./run/start-detached.ts";
export type { StepDependencies, WaitDependencies } from "./step-dependencies.ts";
