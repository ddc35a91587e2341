/** Common code of control loops: work queue, leader election and events. */
export type { ComponentDependencies, RunningComponent } from "./component.js";
export {
  type ComponentServer,
  type ComponentServerDependencies,
  type ComponentServerOptions,
  startComponentServer,
} from "./component-server.js";
export { type Controller, ControllerContext } from "./controller-context.js";
export { applyClaim, filterClaimable, planClaim, selects } from "./controller-ref-manager.js";
export { templatePatchOf, templateOf } from "./controller-revisions.js";
export { createIfMissing, deleteByUid } from "./create-and-delete.js";
export { DelegatedAccess, type DelegatedAccessDependencies } from "./delegated-access.js";
export { type PreparedComponent, startElectedComponent } from "./elected-component.js";
export { SliceControl } from "./endpoint-slice-control.js";
export { EventRecorder, type RecordedEvent } from "./event-recorder.js";
export {
  BY_CLAIM,
  BY_CONTROLLER,
  BY_LABEL,
  BY_NAMESPACE,
  BY_NODE,
  BY_SERVICE,
  claimKeys,
  labelKey,
  serviceKeyOf,
} from "./informer-indexes.js";
export { listen, type ListenAddress, type ListeningServer } from "./listening-server.js";
export { MutationCache } from "./mutation-cache.js";
export { ObjectQueue } from "./object-queue.js";
export {
  controllerOf,
  controllerRef,
  isBeingDeleted,
  referenceTo,
  templateHash,
} from "./owner-reference.js";
export { ObservedLease } from "./observed-lease.js";
export { patchIfUnchanged } from "./patch-if-unchanged.js";
export { PendingWrites } from "./pending-writes.js";
export { PodControl, type PodOwnerKind, type DesiredPod } from "./pod-control.js";
export { PublishedService } from "./published-service.js";
export { RequestLimit } from "./request-limit.js";
export { RevisionHistory, type Revisions } from "./revision-history.js";
export { runWithoutElection } from "./run-without-election.js";
export { selectPods } from "./selected-pods.js";
export { type ResourcesChange, ServedResources } from "./served-resources.js";
export {
  attachmentName,
  isAttachable,
  uniqueVolumeName,
  type VolumeId,
} from "./volume-attachment.js";
export { WorkQueue } from "./work-queue.js";
export { incrementCollisionCount, keepObservedGeneration, writeStatus } from "./write-status.js";
export { type FlagTexts, ZPages } from "./zpages.js";
export { MANY_WORKERS } from "./work-queue.js";
export { QueueController } from "./queue-controller.js";
export { ROUTED_SLICES } from "./routed-slices.js";
