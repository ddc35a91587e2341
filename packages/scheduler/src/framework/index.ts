/** The cache of the cluster, and the plugin interface. Pure. */
export { type Amounts, amountsOf } from "./amounts.ts";
export { ClusterCache } from "./cluster-cache.ts";
export type { ClusterView, DeviceView, StorageView } from "./cluster-view.ts";
export { portsConflict } from "./host-ports.ts";
export { NodeInfo } from "./node-info.ts";
export type {
  CandidateNode,
  FilterPlugin,
  NodeLocalFilterPlugin,
  Plugins,
  Refusal,
} from "./plugin.ts";
export { type PodInfo, podInfoOf, priorityOf } from "./pod-info.ts";
export { podRequests } from "./pod-requests.ts";
