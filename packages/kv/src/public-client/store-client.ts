/**
 * The store client's interface for programs. Uses text values instead of etcd's bytes, and plain
 * objects instead of etcd's messages.
 */
import type { StoreAdmin } from "./admin/store-admin.ts";
import type { CallOptions } from "./call-options.ts";
import type { Codec } from "./codec.ts";
import type { Election } from "./election.ts";
import type { Entry } from "./entry.ts";
import type { KeyRange } from "./key-range.ts";
import type { Lease } from "./lease.ts";
import type { Lock } from "./lock.ts";
import type { Mirror, MirrorOptions } from "./mirror.ts";
import type { HoldOptions } from "./queue-place.ts";
import type { RegisterOptions, Registration } from "./registration.ts";
import type { SoftwareTransaction, TransactOptions } from "./software-transaction.ts";
import type { Operation, Transaction, TransactionResult } from "./transaction.ts";
import type { LostChanges, Watch } from "./watch.ts";

/** Options of calls that read. */
export interface ReadOptions extends CallOptions {
  /** Reads the state at this revision, which must not be compacted. */
  readonly revision?: number | undefined;
  /** Reads from one member without a quorum: faster, but possibly slightly outdated. */
  readonly stale?: boolean | undefined;
}

/** Sort key of `list()`. */
export type SortKey = "key" | "version" | "createRevision" | "modRevision" | "value";

/** Options of `list()`. */
export interface ListOptions extends ReadOptions {
  /** Maximum number of entries. The result's `more` says whether further entries exist. */
  readonly limit?: number | undefined;
  /** Default: `key`. Values are compared by their bytes. */
  readonly sortBy?: SortKey | undefined;
  /** Whether to sort in descending order. */
  readonly descending?: boolean | undefined;
}

/** Options of `scan()`. */
export interface ScanOptions extends ReadOptions {
  /** Entries per request. Default: 1,000. */
  readonly pageSize?: number | undefined;
}

/** Options of `put()`. */
export interface PutOptions extends CallOptions {
  /** The key is deleted when this lease ends. */
  readonly lease?: { readonly id: bigint } | undefined;
  /** The key is deleted after this many seconds, unless it is written again. Excludes `lease`. */
  readonly ttl?: number | undefined;
}

/** Options of `watch()`. */
export interface WatchOptions {
  /**
   * Starts after this revision, such as the one that `list()` returned. Default: the current
   * revision.
   */
  readonly after?: number | undefined;
  /** Whether changes include the key's previous entry. */
  readonly previous?: boolean | undefined;
  /**
   * Called if the store was compacted before some changes were read. Use this callback to reload
   * the current state. The watch awaits the callback. Of the changes up to then, it yields only
   * the last one of each key, so that the reloaded state never goes back. By default,
   * the watch throws `CompactedError`.
   */
  readonly onLost?: ((lost: LostChanges) => Promise<void> | void) | undefined;
  /** Ends the watch. */
  readonly signal?: AbortSignal | undefined;
}

/** Entries in key order, all from the same revision. */
export interface Listing<Value = string> {
  readonly entries: readonly Entry<Value>[];
  /** Store revision of the listing. Pass it to a watch as `after` to miss no change. */
  readonly revision: number;
  /** Whether there are more entries than `limit`. */
  readonly more: boolean;
}

/**
 * A client for a Sagong or etcd v3 store. A call that the store refuses rejects with `EtcdError`,
 * whose `reason` names the cause. A call that cannot reach the store rejects with `RpcError`. Both
 * say in `mayHaveHappened` whether a write may take effect all the same. Keys
 * are text. Values are text by default; `as()` selects another type. Values can always be written
 * as bytes, too.
 */
export interface StoreClient<Value = string> extends AsyncDisposable {
  /** The value of a key; undefined if the key does not exist. */
  get(key: string, options?: ReadOptions): Promise<Value | undefined>;
  /** A key with its value, revisions and lease; undefined if the key does not exist. */
  entry(key: string, options?: ReadOptions): Promise<Entry<Value> | undefined>;
  /** Entries of a range: `list({ prefix: "users/" })`. */
  list(range: KeyRange, options?: ListOptions): Promise<Listing<Value>>;
  /**
   * Reads a range of any size page by page, all from the same revision: `for await (const entry of
   * store.scan({ prefix: "users/" })) …`
   */
  scan(range: KeyRange, options?: ScanOptions): AsyncIterable<Entry<Value>>;
  /** Keys of a range without their values. */
  keys(range: KeyRange, options?: ListOptions): Promise<readonly string[]>;
  /** Number of keys in a range. */
  count(range: KeyRange, options?: ReadOptions): Promise<number>;
  /**
   * Writes a key. Resolves with the revision once a majority of members have stored the write on
   * disk.
   */
  put(key: string, value: Value | Uint8Array, options?: PutOptions): Promise<number>;
  /** Deletes a key or a range. Resolves with the number of deleted keys. */
  delete(range: KeyRange, options?: CallOptions): Promise<number>;
  /**
   * Executes several operations atomically if all conditions hold: `txn({ if:
   * [key("lock").isMissing()], do: [{ put: "lock", value: "mine" }] })`.
   */
  txn<
    const Do extends readonly Operation<Value>[] = readonly [],
    const Else extends readonly Operation<Value>[] = readonly [],
  >(
    transaction: Transaction<Do, Else, Value>,
    options?: CallOptions,
  ): Promise<TransactionResult<Do, Else, Value>>;
  /**
   * Runs code that reads and writes as if it were alone, and runs it again if other clients changed
   * the data that it read: `transact(async (tx) => tx.put("n", String(Number(await tx.get("n")) +
   * 1)))`. Rejects with `ConflictError` if every attempt fails.
   */
  transact<Result>(
    action: (transaction: SoftwareTransaction<Value>) => Promise<Result> | Result,
    options?: TransactOptions,
  ): Promise<Result>;
  /** Watches a key or a range: `for await (const change of await store.watch("key")) …` */
  watch(range: KeyRange, options?: WatchOptions): Promise<Watch<Value>>;
  /** Keeps a local copy of a range: `using config = await store.mirror({ prefix: "config/" })`. */
  mirror(range: KeyRange, options?: MirrorOptions<Value>): Promise<Mirror<Value>>;
  /** Keeps a key while this program runs: `await using me = await store.register("workers/1", url)`. */
  register(
    key: string,
    value: Value | Uint8Array,
    options?: RegisterOptions,
  ): Promise<Registration<Value>>;
  /** Creates a lease with this TTL. The client renews it until it is revoked or the client is closed. */
  lease(ttlSeconds: number, options?: CallOptions): Promise<Lease>;
  /** Waits for the lock and holds it: `await using lock = await store.lock("report")`. */
  lock(name: string, options?: HoldOptions): Promise<Lock>;
  /** Takes the lock, or returns `undefined` if another client holds it. */
  tryLock(name: string, options?: HoldOptions): Promise<Lock | undefined>;
  /** Returns the election with this name. Use it to campaign or to observe the leader. */
  election(name: string): Election<Value>;
  /**
   * Returns a client whose keys, watches, transactions, locks and elections are all below `prefix`.
   * The prefix is hidden from the caller.
   */
  namespace(prefix: string): StoreClient<Value>;
  /**
   * Returns a client for the same store with a different value type: `as(json<User>())`,
   * `as(bytes)`.
   */
  as<Other>(codec: Codec<Other>): StoreClient<Other>;
  /** Administration: members, disk space, backups and users. */
  readonly admin: StoreAdmin;
  /** Asks the store for its members' client URLs and uses them from now on. Resolves with these URLs. */
  sync(options?: CallOptions): Promise<readonly string[]>;
  /** Deletes the history before a revision, to free space. The current state is kept. */
  compact(revision: number, options?: CallOptions): Promise<void>;
  /**
   * Ends watches, lease renewals and connections. A program with an open client does not exit by
   * itself. Also closes the clients derived from this one with `namespace()` and `as()`. Closing a
   * derived client does not close its parent.
   */
  close(): Promise<void>;
}
