/** Releases a project on servers. */
export {
  type AppState,
  chooseClaims,
  chooseVolumes,
  type ClaimPlace,
  isLive,
} from "./backups/app-volumes.ts";
export { clusterFlags } from "./backups/cluster-flags.ts";
export { askNode, listSnapshots, readAppState } from "./backups/node-requests.ts";
export {
  chooseSnapshot,
  placeVolumes,
  podsUsing,
  refuseOpenPorts,
  restoreLine,
  restoreWarnings,
  type VolumeRestore,
} from "./backups/plan-restore.ts";
export { rehearsalNamespace, rehearseRestore } from "./backups/rehearse-restore.ts";
export {
  downloadBackups,
  type RestoreRun,
  swapVolumes,
  waitForPods,
} from "./backups/restore-volumes.ts";
export { hasImage } from "./images/has-image.ts";
export { sendImages } from "./images/send-images.ts";
export { checkUnkeptFiles } from "./release/check-unkept-files.ts";
export { testWebhook } from "./release/check-webhook.ts";
export { controlServices } from "./operate/control-services.ts";
export { listServices } from "./operate/list-services.ts";
export type { ControlRequest } from "./operate/plan-control.ts";
export {
  readReleasedProject,
  type ReleasedProject,
  withWorkloadNames,
} from "./operate/released-services.ts";
export { runReleased } from "./operate/run-released.ts";
export { completeAdvice } from "./release/complete-advice.ts";
export { DeployLease } from "./release/deploy-lease.ts";
export { type DeployFlags, deployProject } from "./release/deploy-project.ts";
export {
  type DeployedProjectFlags,
  knownTarget,
  type ReleaseFlags,
  withTarget,
} from "./release/deployed-project.ts";
export { currentRelease, isUnfinished, type Release } from "./release/release.ts";
export { listReleases } from "./release/release-store.ts";
export { rollBack } from "./release/roll-back.ts";
export { removeFromProject } from "./removal/remove-from-project.ts";
export { serveTunnel } from "./servers/serve-tunnel.ts";
export { readServerList, serverListPath } from "./servers/server-list.ts";
export type { Target } from "./servers/open-target.ts";
export { findImageVolumes } from "./images/find-image-volumes.ts";
