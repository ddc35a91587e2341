/** Operations on objects of any kind, with the behaviour of kubectl, for any API server. */
export { ApiCalls, type ListCall, type RawEvent, type Table, type TableRow } from "./api-calls.ts";
export {
  applyManifest,
  type ApplyResult,
  type DryRun,
  keyOfTarget,
  withoutVersion,
} from "./apply-manifest.ts";
export { applyOnServer, defaultFieldManager } from "./apply-on-server.ts";
export { applyAtomically, type ApplyTogetherOptions } from "./apply-together.ts";
export { type Deadline, startDeadline, TimeoutError } from "./deadline.ts";
export { defaultContainer } from "./default-container.ts";
export { findDeletedPod, findDeletedPodsOf } from "./deleted-pods.ts";
export {
  discover,
  formatKind,
  formatObjectName,
  keyIn,
  ResourceMap,
  type ServerResource,
} from "./discovery.ts";
export { type TerminalSize, execInPod, type PodCommand } from "./exec-in-pod.ts";
export { followObject, followObjects } from "./follow-object.ts";
export { openPodPorts, type PodPorts } from "./forward-to-pod.ts";
export { jobOfCronJob } from "./job-of-cron-job.ts";
export { splitJsonStream } from "./json-stream.ts";
export { LAST_APPLIED, lastApplied } from "./last-applied.ts";
export { findLogSources, type LogSelection, type LogSource } from "./log-sources.ts";
export { type ManifestTarget, manifestTarget } from "./manifest-target.ts";
export {
  ForeignDocumentError,
  ObjectError,
  UnknownTypeError,
  withContext,
} from "./object-error.ts";
export { objectEvents } from "./object-events.ts";
export { authorText, deletionsOf, describeChanges, historyOf } from "./object-history.ts";
export type {
  ObjectDeletion,
  ObjectHistory,
  RecentChange,
  RecentChanges,
  ToldChange,
} from "./object-history-types.ts";
export { objectPods, podSelector } from "./object-pods.ts";
export type { ObjectSession } from "./object-session.ts";
export { type Manifest, parseManifests, readManifest } from "./parse-manifests.ts";
export { momentOf, openPastSession, revisionBefore } from "./past-session.ts";
export { type Edit, patchEdited } from "./patch-edited.ts";
export { podPort } from "./pod-port.ts";
export { readDocuments } from "./read-documents.ts";
export { readRecentChanges, type RecentChangesQuery } from "./read-recent-changes.ts";
export { type ClusterUsage, readClusterUsage, readUsage } from "./read-usage.ts";
export { judgeStatus, type Observation } from "./readiness/judge-status.ts";
export { createStabilityCheck } from "./readiness/stability-check.ts";
export { readinessOf } from "./readiness/status-readiness.ts";
export { applyOrRecreate } from "./recreate-object.ts";
export { restartPatch } from "./restart-patch.ts";
export {
  daemonSetStatus,
  deploymentStatus,
  type RolloutStatus,
  statefulSetStatus,
} from "./rollout-status.ts";
export { refusedRequestIndex, sendTransaction } from "./send-transaction.ts";
export { splitLines } from "./split-lines.ts";
export {
  type DataHolder,
  dataKindOf,
  type DataLoss,
  type DataWrite,
  deletesClaims,
  judgeDataLoss,
} from "./judge-data-loss.ts";
export { DataLossReader } from "./data-loss-reader.ts";
export { findColleagueChanges } from "./undo/find-colleague-changes.ts";
export { DataLossFinder } from "./undo/find-data-loss.ts";
export { planUndoSince } from "./undo/plan-undo-since.ts";
export { MAX_WRITE_ATTEMPTS, rebaseOnStatus } from "./undo/rebase-on-status.ts";
export { restoreFields } from "./undo/restore-fields.ts";
export { restoreJob } from "./undo/restore-job.ts";
export { containedResources, undoContents } from "./undo/undo-contents.ts";
export { planUndo, undo, type UndoPlan } from "./undo/undo-object.ts";
export { undoSince } from "./undo/undo-since.ts";
export type {
  UndoSinceOptions,
  UndoSincePlan,
  UndoStep,
  UndoSubject,
} from "./undo/undo-since-types.ts";
export { type WaitTarget, waitUntilReady } from "./wait-until-ready.ts";
export { formatReadableYaml, withoutManagedFields, yamlText } from "./yaml-text.ts";
