/** Predicts the effects of changes, with a copy of the cluster in memory. */
export {
  addNode,
  chainChanges,
  type NewNode,
  put,
  recreate,
  remove,
  removeNode,
  scale,
} from "./changes.js";
export { ClusterFork } from "./cluster-fork.js";
export { checkNode, copyCluster } from "./copy-cluster.js";
export { drain } from "./drain.js";
export { type MemoryCluster, openMemoryCluster } from "./memory-cluster.js";
export type { NodeOutcome } from "./outcome/node-outcome.js";
export type { PlacedPod, WorkloadOutcome } from "./outcome/workload-outcome.js";
export { planManifest, type PlannedChange, type PlannedObject } from "./plan-manifest.js";
export { planManifests } from "./plan-manifests.js";
export {
  type Change,
  isComplete,
  losesData,
  type Outcome,
  predictChange,
} from "./predict-change.js";
export { advanceClock, advanceClockUntil, settle, advanceUntilSettled } from "./virtual-time.js";
export { predictUndo } from "./predict-undo.js";
