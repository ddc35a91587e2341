/** `sagong`: runs stores and clusters inside a program. */
export type { Cluster } from "./cluster.js";
export type { ClusterSettings } from "./cluster-location.js";
export { ClusterError } from "./layout/options.js";
export type { ClusterSnapshot } from "./reset/cluster-snapshot.js";
export { startCluster } from "./start-cluster.js";
export { startStore, type Store, type StoreSettings, StoreSettingsError } from "./store.js";
export { SAGONG_VERSION } from "@sagong/base";
