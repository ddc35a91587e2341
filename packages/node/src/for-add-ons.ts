/** The interfaces that add-ons implement, and the parts that they build on. */
export type { AgentContext, NodeAddOns, NodeService } from "./agent/add-ons.ts";
export { BOOT_ANNOTATION } from "./agent/pod/interrupted-containers.ts";
export type { NodeContext } from "./agent/pod/node-context.ts";
export type { PodEvent } from "./agent/pod/pod-event.ts";
export type {
  AttemptContext,
  CheckTarget,
  ContainerCheck,
  ContainerSettings,
  PodRestarts,
  PodRules,
} from "./agent/pod/pod-rules.ts";
export type { PodProbesDependencies } from "./agent/pod/probes/pod-probes.ts";
export {
  type Outcome,
  probeCommand,
  runCheckCommand,
  tcpConnect,
} from "./agent/pod/probes/run-probe.ts";
export { msUntilStarted } from "./agent/pod/probes/started-delay.ts";
export { BACKOFF_ANNOTATION } from "./agent/pod/restart-backoff.ts";
export { notAppliedWarning } from "./agent/pod/security-context.ts";
export { writableMountPaths } from "./agent/pod/volumes/container-mounts.ts";
export { volumeDir } from "./agent/pod/volumes/prepare-volumes.ts";
export { VolumeError } from "./agent/pod/volumes/volume-context.ts";
export {
  checkVolumeFiles,
  folderIdentity,
  forgetVolumeFiles,
} from "./agent/pod/volumes/volume-files.ts";
export type { ImageHealthCheck, LocalImages, RuntimeImage } from "./agent/runtime/image-service.ts";
export type { Listener } from "./agent/runtime/model/port-holders.ts";
export { SYSTEM_CALLS } from "./agent/runtime/oci/monitor/system-calls.ts";
export { findDescendants, readProc } from "./agent/runtime/proc-files.ts";
export { findWrappers } from "./agent/runtime/process/container-processes.ts";
export { UpgradeError } from "./agent/server/streams/upgrade.ts";
export { makeVolumeFolder, ownVolumeFolder } from "./agent/storage/volume-folder.ts";
export { checkDigest } from "./images/format/digest.ts";
export { MANIFEST_BYTES_MAX } from "./images/format/manifest.ts";
export { DiskFullError, type ImageErrorReason, NoConnectionError } from "./images/image-error.ts";
export type { ImageSource } from "./images/pull/image-source.ts";
export { pullFromSource } from "./images/pull/pull-image.ts";
export { readResponseBody } from "./images/registry-client/http-client.ts";
export type { FoundBlob } from "./images/registry-client/registry-client.ts";
export { IncomingBlob } from "./images/store/incoming-blob.ts";
export { requireSpace } from "./images/store/require-space.ts";
