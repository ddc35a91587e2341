import type { Cluster } from "./cluster.js";
import type { ClusterSettings } from "./cluster-location.js";

/**
 * Starts a whole cluster in this process that keeps its data. Default folder: `./.sagong`. Default
 * ports: those of `sagong start`. Both this function and `sagong start` can continue a cluster that
 * the other one created.
 */
export async function startCluster(settings: ClusterSettings = {}): Promise<Cluster> {
  const { openCluster } = await import("./cluster.js"); // Not needed for a store alone.
  return openCluster({ dataDir: ".sagong", ...settings }, process.env);
}
