/** `sagong/testing`: clusters for tests. */
export type { Cluster } from "../cluster.js";
export type { ClusterSettings } from "../cluster-location.js";
export { ClusterError } from "../layout/options.js";
export type { ClusterSnapshot } from "../reset/cluster-snapshot.js";
export { startCluster } from "./start-cluster.js";
export { simulate, type SimulateOptions, SimulationError } from "@sagong/operator/parts";
