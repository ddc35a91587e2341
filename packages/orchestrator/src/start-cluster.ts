import { callerGlobal } from "@sagong/base/real";
import type { Cluster } from "./cluster.ts";
import type { ClusterSettings } from "./cluster-location.ts";

/**
 * Starts a whole cluster in this process, with persistent data. The default folder is `./.sagong`,
 * and the default ports are the same as for `sagong start`. This function and `sagong start` can
 * each resume a cluster that the other created.
 */
export async function startCluster(settings: ClusterSettings = {}): Promise<Cluster> {
  const { openCluster } = await import("./cluster.ts"); // Not needed for a store alone.
  return openCluster({ dataDir: ".sagong", ...settings }, callerGlobal().process.env);
}
