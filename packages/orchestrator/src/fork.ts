// Predicts the effects of changes to a cluster, with a copy of the cluster in memory.
export {
  addNode,
  drain,
  inOrder,
  type NewNode,
  put,
  removeNode,
  scale,
} from "@sagong/insight/fork/changes";
export type { ClusterFork } from "@sagong/insight/fork/cluster-fork";
export {
  type Change,
  predictChange,
  isComplete,
  type Outcome,
} from "@sagong/insight/fork/predict-change";
export { changedFields, type FieldChange } from "@sagong/api/patch/changed-fields";
export type { NodeOutcome } from "@sagong/insight/fork/outcome/node-outcome";
export type { PlacedPod, WorkloadOutcome } from "@sagong/insight/fork/outcome/workload-outcome";
export { amountText } from "@sagong/insight/why/placement/amount-text";
export { checkNode, type ClusterCopy, copyCluster } from "@sagong/insight/fork/copy-cluster";
