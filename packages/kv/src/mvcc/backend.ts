/**
 * The ordered key-value storage below MVCC. Reads are synchronous and see every write immediately.
 * Writes are collected in a batch. Batches become durable as a whole and in order. There are
 * implementations in memory and on LevelDB (src/backend), which share one test suite.
 */
export interface Backend {
  /** With `span`, returns a copy of that part of the value. It is shorter if the value ends earlier. */
  get(key: Uint8Array, span?: FileSpan): Uint8Array | undefined;
  /** Like `get`, on another thread. Later writes do not affect the result. */
  fetch(key: Uint8Array, span?: FileSpan): Promise<Uint8Array | undefined>;
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  /** Ends the batch: either all writes since the last commit reach the disk or none of them. */
  commit(): void;
  /** Makes `writer` add its own writes to every batch from now on. Replaces the previous writer. */
  join(writer: DeferredWriter): void;
  readonly indexFiles: IndexFiles;
  /** A count that grows when the process reads past the kernel's cache. Undefined if it is unknown. */
  readonly deviceReads?: number | undefined;
  /** Undefined if the space is unlimited. */
  readonly space?: BackendSpace | undefined;
}

/** The disk space for work that can be left undone (backend/disk-budget.ts). */
export interface BackendSpace {
  /** Whether puts are refused, so that even a little garbage is worth removing. */
  readonly isShort: boolean;
  /** Whether there is room for more copies of blocks. */
  readonly mayCopy: boolean;
  /** Maximum size of the runs of one merge. */
  readonly mergeBytesMax: number;
}

export interface FileSpan {
  readonly offset: number;
  readonly length: number;
}

/** The files of the key index. Each file is written once, from its beginning to its end. */
export interface IndexFiles {
  readonly space?: BackendSpace | undefined;
  /** The numbers of all files, including those that are being written or removed. */
  list(): readonly number[];
  /** Returns 0 for a missing file. */
  sizeOf(file: number): number;
  /** Creates the file if necessary. The bytes must not change afterwards. */
  append(file: number, bytes: Uint8Array): void;
  /** Ends the file. It reaches the disk before a record that refers to it. */
  seal(file: number): void;
  /** Reads from a sealed file. */
  read(file: number, place: FileSpan): Uint8Array;
  /** Like `read`, on another thread. A later removal of the file does not affect the result. */
  fetch(file: number, place: FileSpan): Promise<Uint8Array>;
  /** Removes the file after the next batch has reached the disk. */
  remove(file: number): void;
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
  onWrite(write: WritePair): void;
  /** Called when the database has been replaced. The writer's data belonged to the old one. */
  onReplaced(): void;
}

/** An undefined value deletes the key. */
export type WritePair = (key: Uint8Array, value: Uint8Array | undefined) => void;

export type Pair = readonly [key: Uint8Array, value: Uint8Array];

/** Key spaces. The first byte of every key, in the order of a scan. */
export const SPACE_AUTH = 0x61; // "a": users and roles, see auth/auth-records.ts
export const SPACE_DIRECTORY_SUMMARY = 0x64; // "d": revision → sagong.store.DirectorySummary
export const SPACE_MEMBER = 0x65; // "e": member id → sagong.store.MemberAttributes
export const SPACE_LEASE = 0x6c; // "l": lease id → sagong.store.LeaseRecord
export const SPACE_META = 0x6d; // "ma": sagong.store.AppliedMark; "mb": blocks-check.ts; "mi": IndexRecord
export const SPACE_DIRECTORY_PAGE = 0x70; // "p": revision → directory-page.ts
/**
 * "r": revision → mvccpb.KeyValue, one pair for each version. Older databases contain such pairs.
 * They become blocks when the index is built.
 */
export const SPACE_REVISION = 0x72;
export const SPACE_BLOCK = 0x76; // "v": revision of the first version → block of versions
export const SPACE_INDEX_FILE = 0x78; // "x": a part of an index file, only in snapshots

export const INDEX_RECORD_KEY: Uint8Array = Uint8Array.of(SPACE_META, 0x69);
export const APPLIED_MARK_KEY: Uint8Array = Uint8Array.of(SPACE_META, 0x61);
/**
 * The key of the sagong.store.GroupRecord. It is the key that member 0 would have, and that member
 * never exists.
 */
export const GROUP_KEY: Uint8Array = Uint8Array.of(SPACE_MEMBER, 0, 0, 0, 0, 0, 0, 0, 0);

/** Returns the result of `Backend.get` for a value in memory. */
export function partOf(value: Uint8Array | undefined, span?: FileSpan): Uint8Array | undefined {
  if (!value || !span) return value;
  return new Uint8Array(value.subarray(span.offset, span.offset + span.length));
}

export function leaseKey(id: bigint): Uint8Array {
  const key = new Uint8Array(9);
  key[0] = SPACE_LEASE;
  new DataView(key.buffer).setBigUint64(1, BigInt.asUintN(64, id));
  return key;
}
