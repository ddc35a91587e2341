/**
 * The ordered key-value storage below MVCC. Reads are synchronous and see every write immediately.
 * Writes are collected in a batch. Batches become durable as a whole and in order. There are
 * implementations in memory and on LevelDB (src/backend), which share one test suite.
 */
export interface Backend {
  get(key: Uint8Array): Uint8Array | undefined;
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  /** Ends the batch: either all writes since the last commit reach the disk or none of them. */
  commit(): void;
  /** Makes `writer` add its own writes to every batch from now on. Replaces the previous writer. */
  join(writer: DeferredWriter): void;
}

/**
 * A writer that combines several commits into its pairs, and so creates the pairs only when a batch
 * is sent to the disk. From then on, `get` returns those pairs. Before that, only the writer can
 * read the data.
 */
export interface DeferredWriter {
  /** Approximate size of the committed data that has not been handed over yet. */
  readonly waitingBytes: number;
  /** Whether `onWrite` would hand over any data. */
  readonly hasCommitted: boolean;
  /** Called at a commit. The writer's current data belongs to the committed batch. */
  onCommit(): void;
  /** Called when a batch is sent to the disk. The writer must hand over all committed data, and nothing else. */
  onWrite(put: (key: Uint8Array, value: Uint8Array) => void): void;
  /** Called when the database has been replaced. The writer's data belonged to the old one. */
  onReplaced(): void;
}

/** Key spaces. The first byte of every key, in the order of a scan. */
export const SPACE_AUTH = 0x61; // "a": users and roles, see auth/auth-records.ts
export const SPACE_MEMBER = 0x65; // "e": member id → sagong.store.MemberAttributes
export const SPACE_LEASE = 0x6c; // "l": lease id → sagong.store.LeaseRecord
export const SPACE_META = 0x6d; // "ma": sagong.store.AppliedMark; "mb": blocks-check.ts
/**
 * "r": revision → mvccpb.KeyValue, one pair for each version. Older databases contain such pairs.
 * They are read, but no longer written.
 */
export const SPACE_REVISION = 0x72;
export const SPACE_BLOCK = 0x76; // "v": revision of the first version → block of versions

export const APPLIED_MARK_KEY: Uint8Array = Uint8Array.of(SPACE_META, 0x61);
/**
 * The key of the sagong.store.GroupRecord. It is the key that member 0 would have, and that member
 * never exists.
 */
export const GROUP_KEY: Uint8Array = Uint8Array.of(SPACE_MEMBER, 0, 0, 0, 0, 0, 0, 0, 0);

export function leaseKey(id: bigint): Uint8Array {
  const key = new Uint8Array(9);
  key[0] = SPACE_LEASE;
  new DataView(key.buffer).setBigUint64(1, BigInt.asUintN(64, id));
  return key;
}
