/**
 * The interface through which `LevelBackend` opens LevelDB databases and manages their folders.
 * Each database has its own folder, which also holds Sagong's files. It is implemented by
 * classic-level on Node's file system, and by the simulator.
 */

export interface DatabaseOptions {
  readonly writeBufferBytes: number;
  /** Larger tables of an earlier release are left for a later opening to merge. Default: no limit. */
  readonly mergeBytesMax?: number | undefined;
  /** Called when a batch has found the disk full. The batch may then be written again. */
  readonly makeRoom?: () => Promise<void>;
}

export interface Databases {
  /** Creates the database if it does not exist. Rejects if it is damaged or another process has it open. */
  open(dir: string, options: DatabaseOptions): Promise<Database>;
  /**
   * Size of the log data that is not in a table yet. LevelDB's size estimates leave this data out.
   */
  logBytes(dir: string): Promise<number>;
  exists(dir: string): Promise<boolean>;
  /** Like a removal, the rename becomes durable at the next `syncNames`. */
  rename(from: string, to: string): Promise<void>;
  /** Removes the folder with its whole content. A missing folder is not an error. A crash may leave a part of it. */
  remove(dir: string): Promise<void>;
  /** Syncs all files of a database that nobody has open. */
  syncContents(dir: string): Promise<void>;
  /** Syncs the directory entries of `dir` and its sibling databases. */
  syncNames(dir: string): Promise<void>;
  /** Sagong's files in a database's folder. They are renamed and removed with the folder. */
  files(dir: string): DatabaseFiles;
  /** See `Backend.deviceReads`. */
  deviceReads?(): number | undefined;
}

/** Our own files in a database's folder. LevelDB does not touch files whose names are not in its own format. */
export interface DatabaseFiles {
  /** May include LevelDB's own files. */
  list(): Promise<readonly string[]>;
  /**
   * Rejects if the file exists. Like a removal, the new name becomes durable at the next
   * `syncNames`.
   */
  create(name: string): Promise<DatabaseFile>;
  open(name: string): Promise<DatabaseFile>;
  /** A missing file is not an error. */
  remove(name: string): Promise<void>;
  syncNames(): Promise<void>;
}

export interface DatabaseFile {
  /** The size when the file was opened. After a crash, up to 4 KiB of zeros may follow the written data. */
  readonly sizeBytes: number;
  /**
   * Writes all parts or rejects. They are on disk after the next `sync`. The parts must not change
   * during the call. Only one call may run at a time.
   */
  write(parts: readonly Uint8Array[], position: number): Promise<void>;
  sync(): Promise<void>;
  /** Fills the parts one after another. Returns the number of bytes that were read. */
  read(parts: readonly Uint8Array[], position: number): Promise<number>;
  readSync(bytes: Uint8Array, position: number): number;
  /** Waits for the reads that have begun. */
  close(): Promise<void>;
}

export interface Database extends DatabaseReader {
  batch(): DatabaseBatch;
  snapshot(): DatabaseSnapshot;
  /** Approximate size of the tables. */
  approximateSize(first: Uint8Array, last: Uint8Array): Promise<number>;
  /** Moves the content of the log into a table, begins a new log, and merges the tables of the range. */
  compactRange(first: Uint8Array, last: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

/** Keys from `gte` on, and before `lt`. */
export interface KeyBounds {
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
}

export interface DatabaseReader {
  getSync(key: Uint8Array): Uint8Array | undefined;
  /** Iterates over the pairs in the order of their keys, unaffected by later writes. */
  iterator(bounds?: KeyBounds): DatabaseIterator;
}

/** A batch reaches the disk atomically, and only after all earlier batches. */
export interface DatabaseBatch {
  put(key: Uint8Array, value: Uint8Array): unknown;
  del(key: Uint8Array): unknown;
  /** With `sync`, the whole current log is on disk when this resolves. */
  write(options?: { readonly sync?: boolean }): Promise<void>;
}

export interface DatabaseIterator {
  nextv(size: number): Promise<[key: Uint8Array, value: Uint8Array][]>;
  close(): Promise<void>;
}

/**
 * The state of the database when the snapshot was created. Close it before the next `await` (see
 * level-versions.ts). Its iterators continue after that.
 */
export interface DatabaseSnapshot extends DatabaseReader {
  close(): Promise<void>;
}
