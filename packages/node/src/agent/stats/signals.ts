/** Eviction signals: a node's available memory, disk space and process ids. */

/** The kubelet's signal names (eviction/api/types.go). */
export type Signal =
  | "memory.available"
  | "nodefs.available"
  | "nodefs.inodesFree"
  | "pid.available";

export interface AvailableAndCapacity {
  readonly available: number;
  readonly capacity: number;
}

export type Signals = Readonly<Partial<Record<Signal, AvailableAndCapacity>>>;
