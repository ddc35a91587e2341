/** Limits of the memory and the work of watches. */
export interface WatchLimits {
  /** Size of the changes that are kept in memory for watchers that lag behind. */
  readonly recentBytes: number;
  /** Size of a response, and of the changes that are read at once. The last transaction may exceed it. */
  readonly sliceBytes: number;
  readonly sliceRevisions: number;
  /**
   * Maximum time spent offering events in one event loop turn. The remaining events follow in a
   * later turn.
   */
  readonly turnMs: number;
  /** If a range has at most this many keys, its watcher reads the history of these keys instead of all changes. */
  readonly aloneKeys: number;
}

export const DEFAULT_WATCH_LIMITS: WatchLimits = {
  // The cache of blocks holds most of these bytes anyway.
  recentBytes: 8 * 1024 * 1024,
  sliceBytes: 128 * 1024,
  // The same value as in etcd.
  sliceRevisions: 1_000,
  // One fifth of the allowed p99 event loop delay.
  turnMs: 4,
  aloneKeys: 256,
};
