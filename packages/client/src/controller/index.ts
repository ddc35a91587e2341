/** Common code of control loops: work queue, leader election and events. */
export type { ComponentDependencies, RunningComponent } from "./component.ts";
export {
  type ComponentServer,
  type ComponentServerDependencies,
  type ComponentServerOptions,
  startComponentServer,
} from "./component-server.ts";
export { type Controller, ControllerContext } from "./controller-context.ts";
export { applyClaim, filterClaimable, planClaim, selects } from "./controller-ref-manager.ts";
export { templatePatchOf, templateOf } from "./controller-revisions.ts";
export { createIfMissing, deleteByUid } from "./create-and-delete.ts";
export { DelegatedAccess, type DelegatedAccessDependencies } from "./delegated-access.ts";
export { type PreparedComponent, startElectedComponent } from "./elected-component.ts";
export { SliceControl } from "./endpoint-slice-control.ts";
export { EventRecorder, type RecordedEvent } from "./event-recorder.ts";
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
} from "./informer-indexes.ts";
export { listen, type ListenAddress, type ListeningServer } from "./listening-server.ts";
export { MutationCache } from "./mutation-cache.ts";
export { ObjectController } from "./object-controller.ts";
export {
  controllerOf,
  controllerRef,
  isBeingDeleted,
  referenceTo,
  templateHash,
} from "./owner-reference.ts";
export { ObservedLease } from "./observed-lease.ts";
export { patchIfUnchanged } from "./patch-if-unchanged.ts";
export { PendingWrites } from "./pending-writes.ts";
export { PodControl, type PodOwnerKind, type DesiredPod } from "./pod-control.ts";
export { PublishedService } from "./published-service.ts";
export { RequestLimit } from "./request-limit.ts";
export { RevisionHistory, type Revisions } from "./revision-history.ts";
export { runWithoutElection } from "./run-without-election.ts";
export { selectPods } from "./selected-pods.ts";
export { type ResourcesChange, ServedResources } from "./served-resources.ts";
export {
  attachmentName,
  isAttachable,
  uniqueVolumeName,
  type VolumeId,
} from "./volume-attachment.ts";
export { WorkQueue } from "./work-queue.ts";
export { incrementCollisionCount, keepObservedGeneration, writeStatus } from "./write-status.ts";
export { type FlagTexts, ZPages } from "./zpages.ts";
export { MANY_WORKERS } from "./work-queue.ts";
export { QueueController } from "./queue-controller.ts";
export { ROUTED_SLICES } from "./routed-slices.ts";
