/** Operations on objects of any kind, with the behaviour of kubectl, for any API server. */
export { ApiCalls, type ListCall, type RawEvent, type Table, type TableRow } from "./api-calls.js";
export {
  applyManifest,
  applyOnServer,
  type ApplyResult,
  type DryRun,
  keyOfTarget,
} from "./apply-manifest.js";
export { applyAtomically, type ApplyTogetherOptions } from "./apply-together.js";
export { type Deadline, startDeadline, TimeoutError } from "./deadline.js";
export { decodeManifest } from "./decode-manifest.js";
export { defaultContainer } from "./default-container.js";
export { findDeletedPod, findDeletedPodsOf } from "./deleted-pods.js";
export {
  discover,
  formatKind,
  formatObjectName,
  keyIn,
  ResourceMap,
  type ServerResource,
} from "./discovery.js";
export { type TerminalSize, execInPod, type PodCommand } from "./exec-in-pod.js";
export { followObject, followObjects } from "./follow-object.js";
export { openPodPorts, type PodPorts } from "./forward-to-pod.js";
export { jobOfCronJob } from "./job-of-cron-job.js";
export { splitJsonStream } from "./json-stream.js";
export { LAST_APPLIED, lastApplied } from "./last-applied.js";
export { findLogSources, type LogSelection, type LogSource } from "./log-sources.js";
export { type ManifestTarget, manifestTarget } from "./manifest-target.js";
export { ObjectError, UnknownTypeError, withContext } from "./object-error.js";
export { objectEvents } from "./object-events.js";
export { authorText, deletionsOf, describeChanges, historyOf } from "./object-history.js";
export type {
  ObjectDeletion,
  ObjectHistory,
  RecentChange,
  RecentChanges,
  ToldChange,
} from "./object-history-types.js";
export { objectPods, podSelector } from "./object-pods.js";
export type { ObjectSession } from "./object-session.js";
export { type Manifest, parseManifests, readManifest } from "./parse-manifests.js";
export { momentOf, openPastSession, revisionBefore } from "./past-session.js";
export { type Edit, patchEdited } from "./patch-edited.js";
export { podPort } from "./pod-port.js";
export { readDocuments } from "./read-documents.js";
export { readRecentChanges, type RecentChangesQuery } from "./read-recent-changes.js";
export { type ClusterUsage, readClusterUsage, readUsage } from "./read-usage.js";
export { judgeReadiness } from "./readiness/judge-readiness.js";
export { type PodProblem, podProblemText, podReadinessProblem } from "./readiness/pod-problem.js";
export { countCrashes } from "./readiness/release-policy.js";
export { createStabilityCheck } from "./readiness/stability-check.js";
export { readinessOf } from "./readiness/status-readiness.js";
export type { Verdict } from "./readiness/verdict.js";
export { verdictText } from "./readiness/verdict-text.js";
export { applyOrRecreate } from "./recreate-object.js";
export { restartPatch } from "./restart-patch.js";
export {
  daemonSetStatus,
  deploymentStatus,
  type RolloutStatus,
  statefulSetStatus,
} from "./rollout-status.js";
export { refusedRequestIndex, sendTransaction } from "./send-transaction.js";
export { splitLines } from "./split-lines.js";
export {
  type DataHolder,
  dataKindOf,
  type DataLoss,
  type DataWrite,
  deletesClaims,
  judgeDataLoss,
} from "./judge-data-loss.js";
export { DataLossReader } from "./data-loss-reader.js";
export { findColleagueChanges } from "./undo/find-colleague-changes.js";
export { planUndoSince } from "./undo/plan-undo-since.js";
export { MAX_WRITE_ATTEMPTS, rebaseOnStatus } from "./undo/rebase-on-status.js";
export { restoreJob } from "./undo/restore-job.js";
export { undoContents } from "./undo/undo-contents.js";
export { planUndo, undo, type UndoPlan } from "./undo/undo-object.js";
export { undoSince } from "./undo/undo-since.js";
export type {
  UndoSinceOptions,
  UndoSincePlan,
  UndoStep,
  UndoSubject,
} from "./undo/undo-since-types.js";
export { type WaitTarget, waitUntilReady } from "./wait-until-ready.js";
export { formatReadableYaml, withoutManagedFields, yamlText } from "./yaml-text.js";
