/** Releases a project on servers. */
export {
  type AppState,
  type AppVolume,
  chooseClaims,
  chooseVolumes,
  type ClaimPlace,
  isLive,
} from "./backups/app-volumes.js";
export { clusterFlags } from "./backups/cluster-flags.js";
export { askNode, listSnapshots, readAppState } from "./backups/node-requests.js";
export {
  chooseSnapshot,
  placeVolumes,
  refuseOpenPorts,
  restoreLine,
  restoreWarnings,
  type VolumeRestore,
} from "./backups/plan-restore.js";
export { rehearsalNamespace, rehearseRestore } from "./backups/rehearse-restore.js";
export {
  downloadBackups,
  type RestoreRun,
  swapVolumes,
  waitForPods,
} from "./backups/restore-volumes.js";
export { hasImage } from "./images/has-image.js";
export { sendImages } from "./images/send-images.js";
export { testWebhook } from "./release/check-webhook.js";
export { controlServices } from "./operate/control-services.js";
export { listServices } from "./operate/list-services.js";
export type { ControlRequest } from "./operate/plan-control.js";
export {
  readReleasedProject,
  type ReleasedProject,
  withWorkloadNames,
} from "./operate/released-services.js";
export { runReleased } from "./operate/run-released.js";
export { completeAdvice } from "./release/complete-advice.js";
export { DeployLease } from "./release/deploy-lease.js";
export { type DeployFlags, deployProject } from "./release/deploy-project.js";
export {
  type DeployedProjectFlags,
  knownTarget,
  type ReleaseFlags,
  withTarget,
} from "./release/deployed-project.js";
export { currentRelease, isUnfinished, type Release } from "./release/release.js";
export { listReleases } from "./release/release-store.js";
export { rollBack } from "./release/roll-back.js";
export { removeFromProject } from "./removal/remove-from-project.js";
export { serveTunnel } from "./servers/serve-tunnel.js";
export { readServerList, serverListPath } from "./servers/server-list.js";
export type { Target } from "./servers/open-target.js";
