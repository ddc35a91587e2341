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
} from "./changes.ts";
export { ClusterFork } from "./cluster-fork.ts";
export { checkNode, copyCluster } from "./copy-cluster.ts";
export { drain } from "./drain.ts";
export { type MemoryCluster, openMemoryCluster } from "./memory-cluster.ts";
export type { NodeOutcome } from "./outcome/node-outcome.ts";
export type { PlacedPod, WorkloadOutcome } from "./outcome/workload-outcome.ts";
export type { PlannedObject } from "./plan-manifest.ts";
export { planManifests } from "./plan-manifests.ts";
export {
  type Change,
  isComplete,
  losesData,
  type Outcome,
  predictChange,
} from "./predict-change.ts";
export { advanceClock, advanceClockUntil, settle, advanceUntilSettled } from "./virtual-time.ts";
export { predictUndo } from "./predict-undo.ts";
