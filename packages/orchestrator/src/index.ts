/** `sagong`: runs stores and clusters inside a program. */
export type { Cluster } from "./cluster.ts";
export type { ClusterSettings } from "./cluster-location.ts";
export { ClusterError } from "./layout/options.ts";
export type { ClusterSnapshot } from "./reset/cluster-snapshot.ts";
export { startCluster } from "./start-cluster.ts";
export { startStore, type Store, type StoreSettings, StoreSettingsError } from "./store.ts";
export { SAGONG_VERSION } from "@sagong/base";
