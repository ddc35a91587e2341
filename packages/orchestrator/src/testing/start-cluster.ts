import { callerGlobal } from "@sagong/base/real";
import { type Cluster, openCluster } from "../cluster.ts";
import type { ClusterSettings } from "../cluster-location.ts";

/**
 * Starts a whole cluster for a test. Data is in memory, and the system chooses the ports. Nothing
 * remains when the cluster stops or this process ends, even if it is killed. Any number of clusters
 * can run at the same time.
 */
export function startCluster(settings: ClusterSettings = {}): Promise<Cluster> {
  return openCluster(settings, callerGlobal().process.env);
}
