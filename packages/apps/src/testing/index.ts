/** Helpers for tests. */
export { openReleaseCluster, type ReleaseCluster } from "./release-cluster.ts";
