/** A state of a cluster, to which `reset()` returns. */
export interface ClusterSnapshot {
  /** The store's revision at the time of the snapshot. Objects call it `resourceVersion`. */
  readonly revision: number;
}
