/**
 * Interface of the registry's storage: get, list, watch and compare-and-set by key. Versions are
 * the store's revisions. They are text in an object's resourceVersion, and numbers here.
 */
import type { KubeObject } from "@sagong/api";

/** An object with its version. The version is not in the object's metadata yet. */
export interface StorageEntry {
  readonly object: KubeObject;
  readonly version: number;
  /** Size in the store. Undefined if there is no encoded form. */
  readonly bytes?: number | undefined;
  /**
   * Whether the object must be written again even if it is unchanged. This is the case if it was
   * stored with an old encryption key or in an old version of its kind. Only set by `get()`.
   */
  readonly isStale?: boolean;
}

export interface StoredItem extends StorageEntry {
  readonly key: string;
}

export interface StoredList {
  readonly items: readonly StoredItem[];
  /** Revision of the list. */
  readonly version: number;
  /** Whether there are more items after the last key. */
  readonly more: boolean;
  readonly remaining: number;
}

export interface ListRequest {
  /** Only keys after this one. */
  readonly after?: string | undefined;
  /** Revision of the list. 0: the latest. */
  readonly version?: number | undefined;
  readonly limit?: number | undefined;
}

export type StorageEvent =
  | {
      readonly type: "put";
      readonly key: string;
      readonly object: KubeObject;
      readonly version: number;
      readonly bytes?: number | undefined;
    }
  | { readonly type: "delete"; readonly key: string; readonly version: number };

export interface StorageBatch {
  readonly version: number;
  readonly events: readonly StorageEvent[];
}

export interface StorageWatch extends AsyncIterable<StorageBatch> {
  /**
   * Requests a batch that reports the store's current version even without changes. The batch may
   * never arrive, so repeat the request if needed.
   */
  requestProgress(): void;
}

export interface StorageCondition {
  readonly key: string;
  /** The expected version. 0: the key must not exist. */
  readonly expected: number;
}

export interface StorageChange extends StorageCondition {
  readonly object: KubeObject;
  /** TTL of a new object. Default: no limit. */
  readonly ttlSeconds?: number | undefined;
  /**
   * Concurrent creates with the same `batchKey` may share one version. If undefined, the object
   * gets its own version.
   */
  readonly batchKey?: string | undefined;
}

/** A value that is stored in the same transaction as a write, such as its author. */
export interface WriteNote {
  readonly key: string;
  readonly value: Uint8Array;
}

/** Storage of objects. All rejections are `ApiError`s. Keys are paths below the registry's root. */
export interface Storage {
  get(key: string): Promise<StorageEntry | undefined>;
  list(prefix: string, request?: ListRequest): Promise<StoredList>;
  /** Resolves with the new version; undefined if the key exists. */
  create(key: string, object: KubeObject, ttlSeconds?: number): Promise<number | undefined>;
  /**
   * Resolves with the new version; undefined if the stored version is not `expected`. An object
   * with a TTL keeps its remaining time, unless there is a new `ttlSeconds`.
   */
  update(
    key: string,
    object: KubeObject,
    expected: number,
    ttlSeconds?: number,
    note?: WriteNote,
  ): Promise<number | undefined>;
  /**
   * Restarts the TTL of an object without a write. Objects that share its lease are renewed, too.
   * Resolves with false if the object must be written instead.
   */
  keepAlive?(key: string): Promise<boolean>;
  /** Resolves with the new version; undefined if the stored version is not `expected`. */
  delete(key: string, expected: number, note?: WriteNote): Promise<number | undefined>;
  /**
   * Applies all changes at one version, or none. Resolves with undefined if any key does not have
   * its expected version. Keys in `others` are only checked. Keys in `removed` are deleted.
   */
  commit(
    changes: readonly StorageChange[],
    others?: readonly StorageCondition[],
    removed?: readonly StorageCondition[],
    note?: WriteNote,
  ): Promise<number | undefined>;
  /** The latest version of the whole store, confirmed by a majority after this call. */
  currentVersion(): Promise<number>;
  /**
   * Whether a watch's progress notification means that all earlier events were delivered. Older
   * versions of etcd may send the notification too early.
   */
  supportsProgressRequests(): Promise<boolean>;
  /** Batches of events after `version`. Throws `ApiError` Expired if it was compacted. */
  watch(prefix: string, version: number, signal: AbortSignal): StorageWatch;
}
