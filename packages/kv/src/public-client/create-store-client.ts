/**
 * The store client for programs. It is based on the etcd client of `@sagong/kv/client`, which
 * provides failover, safe retries and watches that continue after lost connections. Clients created
 * by `namespace()` and `as()` share its connections.
 */
import {
  checkOptions,
  type Clock,
  concatBytes,
  decodeUtf8,
  type OptionNames,
  type Random,
} from "@sagong/base";
import {
  namespacedClient,
  type LeaseGrantResponse,
  type RangeRequest,
  type RangeResponse,
  SortOrder,
  SortTarget,
  type EtcdClient,
} from "../client/index.ts";
import { EtcdAdmin, type StoreAdmin } from "./admin/store-admin.ts";
import { type CallOptions, checkChoice, refuseOtherFields } from "./call-options.ts";
import { type Codec, text } from "./codec.ts";
import { compareOf } from "./condition.ts";
import { type Election, QueueElection } from "./election.ts";
import { type Entry, entryOf } from "./entry.ts";
import { boundsOf, encodeKey, type KeyRange } from "./key-range.ts";
import { HeldLease, type Lease } from "./lease.ts";
import { HeldLock, type Lock } from "./lock.ts";
import { type Mirror, type MirrorOptions, RangeMirror } from "./mirror.ts";
import { acquireQueuePosition, type HoldOptions, type QueueDependencies } from "./queue-place.ts";
import { KeptRegistration, type RegisterOptions, type Registration } from "./registration.ts";
import {
  type SoftwareTransaction,
  transact,
  type TransactOptions,
} from "./software-transaction.ts";
import type {
  Listing,
  ListOptions,
  PutOptions,
  ReadOptions,
  ScanOptions,
  SortKey,
  StoreClient,
  WatchOptions,
} from "./store-client.ts";
import {
  type Operation,
  putOf,
  requestOf,
  resultOf,
  type Transaction,
  type TransactionResult,
} from "./transaction.ts";
import { ChangeWatch, type Watch } from "./watch.ts";

/** Creates the client. Closing it also closes `client`. */
export function createStoreClient(client: EtcdClient, clock: Clock, random: Random): StoreClient {
  return new EtcdStoreClient({ client, clock, random, codec: text, parent: undefined });
}

const DEFAULT_PAGE_SIZE = 1_000;
const SORT_TARGETS: Readonly<Record<SortKey, number>> = {
  key: SortTarget.KEY,
  version: SortTarget.VERSION,
  createRevision: SortTarget.CREATE,
  modRevision: SortTarget.MOD,
  value: SortTarget.VALUE,
};
const CALL_OPTIONS: OptionNames<CallOptions> = { signal: true, timeoutMs: true };
const PUT_OPTIONS: OptionNames<PutOptions> = { ...CALL_OPTIONS, lease: true, ttl: true };
const LIST_OPTIONS: OptionNames<ListOptions> = {
  ...CALL_OPTIONS,
  revision: true,
  stale: true,
  limit: true,
  sortBy: true,
  descending: true,
};
const WATCH_OPTIONS: OptionNames<WatchOptions> = {
  after: true,
  previous: true,
  onLost: true,
  signal: true,
};
const MIRROR_OPTIONS: OptionNames<MirrorOptions> = { onChange: true, onError: true, signal: true };
const REGISTER_OPTIONS: OptionNames<RegisterOptions> = { ttl: true, onError: true, signal: true };

interface StoreClientParts<Value> {
  readonly client: EtcdClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly codec: Codec<Value>;
  /** Aborted when the parent client is closed. */
  readonly parent: AbortSignal | undefined;
}

class EtcdStoreClient<Value> implements StoreClient<Value> {
  readonly admin: StoreAdmin;
  readonly #foundation: StoreClientParts<Value>;
  readonly #client: EtcdClient;
  readonly #codec: Codec<Value>;
  readonly #closing = new AbortController();
  readonly #closed: AbortSignal;

  constructor(foundation: StoreClientParts<Value>) {
    this.#foundation = foundation;
    this.#client = foundation.client;
    this.#codec = foundation.codec;
    this.admin = new EtcdAdmin(foundation.client);
    const { parent } = foundation;
    const { signal } = this.#closing;
    this.#closed = parent ? AbortSignal.any([parent, signal]) : signal;
  }

  async get(key: string, options?: ReadOptions): Promise<Value | undefined> {
    return (await this.entry(key, options))?.value;
  }

  async entry(key: string, options?: ReadOptions): Promise<Entry<Value> | undefined> {
    return (await this.list(key, options)).entries[0];
  }

  async list(range: KeyRange, options: ListOptions = {}): Promise<Listing<Value>> {
    const { kvs, more, header } = await this.#read(range, options);
    const entries = kvs.map((pair) => entryOf(pair, this.#codec));
    return { entries, revision: options.revision || revisionOf(header), more };
  }

  async *scan(range: KeyRange, options: ScanOptions = {}): AsyncGenerator<Entry<Value>> {
    const { pageSize: limit = DEFAULT_PAGE_SIZE, revision: wanted = 0, stale = false } = options;
    if (!(limit > 0)) throw new RangeError(`pageSize is ${limit}, expected 1 or more`);
    let bounds = boundsOf(range);
    let revision = wanted;
    for (;;) {
      const request = { ...bounds, limit, revision, serializable: stale };
      const { kvs, more, header } = await this.#client.range(request, options);
      for (const pair of kvs) yield entryOf(pair, this.#codec);
      const last = kvs.at(-1);
      if (!more || !last) return;
      revision ||= revisionOf(header);
      bounds = { ...bounds, key: concatBytes([last.key, Uint8Array.of(0)]) };
    }
  }

  async keys(range: KeyRange, options?: ListOptions): Promise<readonly string[]> {
    const { kvs } = await this.#read(range, options, { keysOnly: true });
    return kvs.map(({ key }) => decodeUtf8(key));
  }

  async count(range: KeyRange, options?: ReadOptions): Promise<number> {
    return (await this.#read(range, options, { countOnly: true })).count;
  }

  async put(key: string, value: Value | Uint8Array, options: PutOptions = {}): Promise<number> {
    checkOptions("put()", options, PUT_OPTIONS);
    const { lease, ttl } = options;
    if (lease && ttl !== undefined) throw new TypeError("put(): expected lease or ttl, not both");
    let request = putOf({ put: key, value, lease }, this.#codec);
    if (ttl !== undefined) request = { ...request, lease: (await this.#grant(ttl, options)).id };
    return revisionOf((await this.#client.put(request, options)).header);
  }

  async delete(range: KeyRange, options?: CallOptions): Promise<number> {
    return (await this.#client.deleteRange(boundsOf(range), options)).deleted;
  }

  async txn<
    const Do extends readonly Operation<Value>[],
    const Else extends readonly Operation<Value>[],
  >(
    transaction: Transaction<Do, Else, Value>,
    options?: CallOptions,
  ): Promise<TransactionResult<Do, Else, Value>> {
    refuseOtherFields("txn()", transaction, ["if", "do", "else"]);
    for (const [name, list] of Object.entries(transaction)) {
      if (list !== undefined && !Array.isArray(list))
        throw new TypeError(`"${name}" is of type ${typeof list}, expected a list`);
    }
    const { if: conditions = [], do: success = [], else: failure = [] } = transaction;
    const { succeeded, responses, header } = await this.#client.txn(
      {
        compare: conditions.map((condition) => compareOf(condition, this.#codec)),
        success: success.map((operation) => requestOf(operation, this.#codec)),
        failure: failure.map((operation) => requestOf(operation, this.#codec)),
      },
      options,
    );
    const done: readonly Operation<Value>[] = succeeded ? success : failure;
    const results = responses.map((response, i) => {
      const operation = done[i];
      return operation && resultOf(operation, response, this.#codec);
    });
    // etcd returns one response per operation of the executed branch, in order.
    return { succeeded, revision: revisionOf(header), results } as TransactionResult<
      Do,
      Else,
      Value
    >;
  }

  transact<Result>(
    action: (transaction: SoftwareTransaction<Value>) => Promise<Result> | Result,
    options?: TransactOptions,
  ): Promise<Result> {
    return transact(this.#foundation, action, options);
  }

  async watch(range: KeyRange, options: WatchOptions = {}): Promise<Watch<Value>> {
    checkOptions("watch()", options, WATCH_OPTIONS);
    const { previous = false, onLost, signal } = options;
    boundsOf(range); // An invalid range fails here, and not at the first change.
    // Reads the revision first, so that the watch sees every put that follows.
    const readRevision = async (): Promise<number> =>
      revisionOf((await this.#read(range, { limit: 1, signal }, { keysOnly: true })).header);
    const revision = options.after ?? (await readRevision());
    const signals = [this.#closed, ...(signal ? [signal] : [])];
    const dependencies = { ...this.#foundation, signals, readRevision };
    return new ChangeWatch(range, { ...dependencies, revision, previous, onLost });
  }

  async mirror(range: KeyRange, options: MirrorOptions<Value> = {}): Promise<Mirror<Value>> {
    checkOptions("mirror()", options, MIRROR_OPTIONS);
    const dependencies = { ...this.#foundation, store: this, closed: this.#closed };
    return await new RangeMirror(range, options, dependencies).start();
  }

  async register(
    key: string,
    value: Value | Uint8Array,
    options: RegisterOptions = {},
  ): Promise<Registration<Value>> {
    checkOptions("register()", options, REGISTER_OPTIONS);
    const dependencies = { ...this.#queueDependencies(), codec: this.#codec, closed: this.#closed };
    return await new KeptRegistration(key, value, options, dependencies).start();
  }

  async lease(ttlSeconds: number, options?: CallOptions): Promise<Lease> {
    const { clock } = this.#foundation;
    const askedAtMs = clock.monotonicMs();
    const { id, ttl } = await this.#grant(ttlSeconds, options);
    const grant = { id, ttlSeconds: ttl, askedAtMs };
    return new HeldLease(grant, { client: this.#client, clock, closed: this.#closed });
  }

  async lock(name: string, options?: HoldOptions): Promise<Lock> {
    const lock = await this.#takeLock(name, { ...options, waits: true });
    if (!lock) throw new Error(`Cannot lock "${name}": another holds it`); // Unreachable, because the call waits.
    return lock;
  }

  tryLock(name: string, options?: HoldOptions): Promise<Lock | undefined> {
    return this.#takeLock(name, { ...options, waits: false });
  }

  election(name: string): Election<Value> {
    return new QueueElection(
      name,
      { ...this.#queueDependencies(), closed: this.#closed },
      this.#codec,
    );
  }

  namespace(prefix: string): StoreClient<Value> {
    const client = namespacedClient(this.#client, encodeKey("namespace(): prefix", prefix));
    return new EtcdStoreClient({ ...this.#foundation, client, parent: this.#closed });
  }

  as<Other>(codec: Codec<Other>): StoreClient<Other> {
    return new EtcdStoreClient({ ...this.#foundation, codec, parent: this.#closed });
  }

  sync(options?: CallOptions): Promise<readonly string[]> {
    return this.#client.sync(options);
  }

  async compact(revision: number, options?: CallOptions): Promise<void> {
    await this.#client.compact({ revision }, options);
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("the client was closed"));
    if (!this.#foundation.parent) await this.#client.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #read(
    range: KeyRange,
    options: ListOptions = {},
    fields: Partial<RangeRequest> = {},
  ): Promise<RangeResponse> {
    checkOptions("a read", options, LIST_OPTIONS);
    checkChoice("sortBy", options.sortBy, SORT_TARGETS);
    const { revision = 0, stale = false, limit = 0, sortBy, descending = false } = options;
    const isSorted = sortBy !== undefined || descending;
    const order = descending ? SortOrder.DESCEND : SortOrder.ASCEND;
    return this.#client.range(
      {
        ...boundsOf(range),
        revision,
        serializable: stale,
        limit,
        ...(isSorted ? { sortTarget: SORT_TARGETS[sortBy ?? "key"], sortOrder: order } : {}),
        ...fields,
      },
      options,
    );
  }

  #grant(ttl: number, options: CallOptions | undefined): Promise<LeaseGrantResponse> {
    if (!Number.isInteger(ttl))
      throw new TypeError(`The time to live is ${String(ttl)}, expected whole seconds`);
    // A surplus lease has no keys, and expires.
    return this.#client.leaseGrant({ ttl }, { ...options, isRepeatable: true });
  }

  #queueDependencies(): QueueDependencies {
    const lease = (ttl: number, signal?: AbortSignal): Promise<Lease> =>
      this.lease(ttl, { signal });
    return { client: this.#client, clock: this.#foundation.clock, lease };
  }

  #takeLock(
    name: string,
    options: HoldOptions & { readonly waits: boolean },
  ): Promise<Lock | undefined> {
    const request = { ...options, name, value: NO_VALUE };
    return acquireQueuePosition((parts) => new HeldLock(parts), this.#queueDependencies(), request);
  }
}

/** The value of a lock's key. Only the key's existence matters. */
const NO_VALUE: Uint8Array = new Uint8Array(0);

function revisionOf(header: { readonly revision: number } | undefined): number {
  return header?.revision ?? 0;
}
