/** `sagong/testing`: stores and clusters for tests. */
export type { Cluster } from "../cluster.ts";
export type { ClusterSettings } from "../cluster-location.ts";
export { ClusterError } from "../layout/options.ts";
export type { ClusterSnapshot } from "../reset/cluster-snapshot.ts";
export { startCluster } from "./start-cluster.ts";
export { startStores } from "./stores/start-stores.ts";
export {
  type StoreFaults,
  type StoreMember,
  type Stores,
  StoresError,
  type StoresSettings,
} from "./stores/stores.ts";
export { simulate, type SimulateOptions, SimulationError } from "@sagong/operator/parts";
