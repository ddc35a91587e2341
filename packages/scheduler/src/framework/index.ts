/** The cache of the cluster, and the plugin interface. Pure. */
export { addAmounts, type Amounts, amountsOf } from "./amounts.js";
export { ClusterCache } from "./cluster-cache.js";
export type { ClusterView, DeviceView, StorageView } from "./cluster-view.js";
export { portsConflict } from "./host-ports.js";
export { NodeInfo } from "./node-info.js";
export type {
  CandidateNode,
  FilterPlugin,
  NodeLocalFilterPlugin,
  Plugins,
  Refusal,
} from "./plugin.js";
export { type PodInfo, podInfoOf, priorityOf } from "./pod-info.js";
export { podRequests } from "./pod-requests.js";
