/**
 * Storage in an etcd v3 store, either Sagong's or the original etcd. Only this file uses the
 * store's client.
 */
import { ApiError, expiredError, type KubeObject, STORE_UNAVAILABLE } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import { errorText, prefixEnd } from "@sagong/base";
import {
  CompactedError,
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  type EtcdClient,
  type Event,
  EventType,
  isEtcdError,
  type KeyValue,
  PutRequest,
  type RequestOp,
  type TxnResponse,
  wasNotSent,
  type WatchBatch,
} from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { keyBelowRoot, STORE_ROOT } from "./key-path.ts";
import type { LeaseManager } from "./lease-manager.ts";
import { ObjectCodec } from "./object-codec.ts";
import { SingleFlight } from "./single-flight.ts";
import type {
  ListRequest,
  Storage,
  StorageBatch,
  StorageChange,
  StorageCondition,
  StorageEntry,
  StorageEvent,
  StorageWatch,
  StoredItem,
  StoredList,
  WriteNote,
} from "./storage.ts";
import { TransactionBatcher } from "./transaction-batcher.ts";
import type { WriteBatcher } from "./write-batcher.ts";
import { UnreadableObjectError } from "./unreadable-object-error.ts";

/** Number of keys per read if there is no limit, so that memory usage is bounded. */
const PAGE_KEYS = 10_000;
const KEEP_ALIVE_LIMIT_MS = 2_000;
/** Leaders renew these leases at the same moment. A short wait lets the writes share a sync. */
const LEADER_LEASES = "/leases/kube-system/";
const NODE_LEASES = "/leases/kube-node-lease/";

/** State that several storages can share. Default: each storage has its own. */
export interface SharedWriteState {
  readonly batcher?: WriteBatcher;
  readonly leases?: LeaseManager;
}

export class KvStorage implements Storage {
  readonly #client: EtcdClient;
  readonly #shared: SharedWriteState;
  readonly #codec: ObjectCodec;
  readonly #currentVersion: SingleFlight<number>;
  readonly #transactionBatcher = new TransactionBatcher<RequestOp, TxnResponse>(
    (conditions, success) =>
      this.#client.txn({ compare: conditions.map(modRevisionEquals), success: [...success] }),
  );
  #supportsProgressRequests: boolean | undefined;

  constructor(
    client: EtcdClient,
    shared: SharedWriteState = {},
    codec: ObjectCodec = new ObjectCodec(),
  ) {
    this.#client = client;
    this.#codec = codec;
    this.#shared = shared;
    this.#currentVersion = new SingleFlight(async () => {
      const { header } = await withApiErrors(
        client.range({ key: encodeKey("/"), countOnly: true }),
      );
      return header?.revision ?? 0;
    });
  }

  async get(key: string): Promise<StorageEntry | undefined> {
    const { kvs } = await withApiErrors(this.#client.range({ key: encodeKey(key) }));
    const [kv] = kvs;
    if (!kv) return undefined;
    const stored = this.#decode(kv);
    return this.#codec.isStale(key, kv.value) ? { ...stored, isStale: true } : stored;
  }

  async list(prefix: string, request: ListRequest = {}): Promise<StoredList> {
    const start = encodeKey(prefix);
    const rangeEnd = prefixEnd(start);
    const items: StoredItem[] = [];
    let key = request.after === undefined ? start : encodeKey(`${request.after}\0`);
    let version = request.version ?? 0;
    for (;;) {
      const limit = request.limit ? request.limit - items.length : PAGE_KEYS;
      const page = await withApiErrors(
        this.#client.range({ key, rangeEnd, limit, revision: version }),
      );
      version ||= page.header?.revision ?? 0;
      for (const kv of page.kvs) items.push({ key: keyBelowRoot(kv), ...this.#decode(kv) });
      const last = page.kvs.at(-1);
      const full = request.limit !== undefined && items.length >= request.limit;
      if (!page.more || !last || full) {
        return {
          items,
          version,
          more: page.more,
          remaining: Math.max(0, page.count - page.kvs.length),
        };
      }
      key = Uint8Array.of(...last.key, 0);
    }
  }

  async create(key: string, object: KubeObject, ttlSeconds?: number): Promise<number | undefined> {
    if (ttlSeconds !== undefined) return this.commit([{ key, object, expected: 0, ttlSeconds }]);
    return this.#transact(
      [{ key, expected: 0 }],
      [putOp(key, this.#codec.encode(key, object), 0n)],
    );
  }

  async update(
    ...[key, object, expected, ttlSeconds, note]: Parameters<Storage["update"]>
  ): Promise<number | undefined> {
    if (ttlSeconds !== undefined)
      return this.commit([{ key, object, expected, ttlSeconds }], [], [], note);
    // A leader that stops waits for the release of its lease, which has no holder.
    if (key.startsWith(LEADER_LEASES) && (object as Lease).spec?.holderIdentity)
      await this.#shared.batcher?.gather();
    const put = putOp(key, this.#codec.encode(key, object), undefined);
    if (key.startsWith(NODE_LEASES)) await this.#shared.batcher?.waitForHeartbeats();
    return this.#transact([{ key, expected }], [put], note);
  }

  async keepAlive(key: string): Promise<boolean> {
    const request = { key: encodeKey(key), keysOnly: true };
    const [kv] = (await withApiErrors(this.#client.range(request))).kvs;
    if (!kv?.lease) return false;
    // The lease may have just expired, or the store may lack the method. The write reports other faults.
    const options = { timeoutMs: KEEP_ALIVE_LIMIT_MS };
    const answer = await this.#client.leaseKeepAliveOnce(kv.lease, options).catch(() => undefined);
    return answer !== undefined && answer.ttl > 0;
  }

  #lease(ttlSeconds: number): Promise<bigint> {
    const grant = async (ttl: number): Promise<bigint> =>
      (await withApiErrors(this.#client.leaseGrant({ ttl }))).id;
    return this.#shared.leases?.get(ttlSeconds, grant) ?? grant(ttlSeconds);
  }

  async delete(key: string, expected: number, note?: WriteNote): Promise<number | undefined> {
    return this.#transact([{ key, expected }], [deleteOp(key)], note);
  }

  async commit(
    changes: readonly StorageChange[],
    others: readonly StorageCondition[] = [],
    removed: readonly StorageCondition[] = [],
    note?: WriteNote,
  ): Promise<number | undefined> {
    try {
      return await this.#commit(changes, others, removed, note);
    } catch (error) {
      // A shared lease is gone if the store was restored from an earlier backup.
      if (!isEtcdError(error, "leaseNotFound")) throw error;
      this.#shared.leases?.clear();
      return this.#commit(changes, others, removed, note);
    }
  }

  async #commit(
    changes: readonly StorageChange[],
    others: readonly StorageCondition[],
    removed: readonly StorageCondition[],
    note: WriteNote | undefined,
  ): Promise<number | undefined> {
    const conditions = [...changes, ...others, ...removed];
    const [change] = changes;
    if (change?.batchKey !== undefined && changes.length === 1 && removed.length === 0 && !note)
      return this.#createBatched(change, conditions);
    const ops: RequestOp[] = removed.map(({ key }) => deleteOp(key));
    for (const one of changes)
      ops.push(putOp(one.key, this.#encode(one), await this.#leaseOf(one)));
    return this.#transact(conditions, ops, note);
  }

  async #createBatched(
    change: StorageChange,
    conditions: readonly StorageCondition[],
  ): Promise<number | undefined> {
    const { key, batchKey = "" } = change;
    const value = this.#encode(change);
    const operation = putOp(key, value, await this.#leaseOf(change));
    const transaction = { batchKey, conditions, key, operation, bytes: value.length };
    return this.#write(() => this.#transactionBatcher.run(transaction));
  }

  #encode({ key, object }: StorageChange): Uint8Array {
    return this.#codec.encode(key, object);
  }

  async #leaseOf({ expected, ttlSeconds }: StorageChange): Promise<bigint | undefined> {
    if (ttlSeconds !== undefined) return this.#lease(ttlSeconds);
    return expected === 0 ? 0n : undefined;
  }

  currentVersion(): Promise<number> {
    return this.#currentVersion.run();
  }

  async supportsProgressRequests(): Promise<boolean> {
    this.#supportsProgressRequests ??= versionSupportsProgressRequests(
      (await withApiErrors(this.#client.status())).version,
    );
    return this.#supportsProgressRequests;
  }

  watch(prefix: string, version: number, signal: AbortSignal): StorageWatch {
    const key = encodeKey(prefix);
    const watch = this.#client.watch({
      key,
      rangeEnd: prefixEnd(key),
      startRevision: version + 1,
      progressNotify: true,
      signal,
    });
    const batches = this.#batches(watch);
    return {
      [Symbol.asyncIterator]: () => batches,
      requestProgress: () => watch.requestProgress(),
    };
  }

  async *#batches(watch: AsyncIterable<WatchBatch>): AsyncGenerator<StorageBatch> {
    try {
      for await (const { revision, events } of watch) {
        yield { version: revision, events: events.map((event) => this.#toEvent(event)) };
      }
    } catch (error) {
      throw toApiError(error);
    }
  }

  /** Executes the operations if all conditions are met. */
  #transact(
    conditions: readonly StorageCondition[],
    success: RequestOp[],
    note?: WriteNote,
  ): Promise<number | undefined> {
    if (note) success.push(putOp(note.key, note.value, 0n));
    const compare = conditions.map(modRevisionEquals);
    return this.#write(() => this.#client.txn({ compare, success }));
  }

  async #write(write: () => Promise<TxnResponse>): Promise<number | undefined> {
    const response = await withApiErrors(this.#shared.batcher?.run(write) ?? write());
    return response.succeeded ? response.header?.revision : undefined;
  }

  #toEvent({ type, kv }: Event): StorageEvent {
    if (!kv) throw new ApiError("InternalError", "the store sent an event without a key");
    const key = keyBelowRoot(kv);
    if (type === EventType.DELETE) return { type: "delete", key, version: kv.modRevision };
    return { type: "put", key, ...this.#decode(kv) };
  }

  /** Decodes an object from a current or past state of the store. */
  read(kv: KeyValue): StorageEntry {
    return this.#decode(kv);
  }

  #decode(kv: KeyValue): StorageEntry {
    const { modRevision: version, value } = kv;
    try {
      return { object: this.#codec.decode(keyBelowRoot(kv), value), version, bytes: value.length };
    } catch (error) {
      throw new UnreadableObjectError(keyBelowRoot(kv), version, error);
    }
  }
}

/**
 * Whether progress notifications are correct in this etcd version. They are since 3.4.31, 3.5.13
 * and 3.6.0. kube-apiserver checks for the same versions.
 */
function versionSupportsProgressRequests(etcdVersion: string): boolean {
  const [major = 0, minor = 0, patch = 0] = etcdVersion.split(/[.+-]/).map(Number);
  if (major !== 3) return major > 3;
  return minor > 5 || (minor === 5 && patch >= 13) || (minor === 4 && patch >= 31);
}

function modRevisionEquals({ key, expected }: StorageCondition): Compare {
  return Compare.create({
    key: encodeKey(key),
    target: CompareTarget.MOD,
    result: CompareResult.EQUAL,
    targetUnion: { kind: "modRevision", value: expected },
  });
}

/** Without a new lease, the key keeps its current one. */
function putOp(key: string, value: Uint8Array, lease: bigint | undefined): RequestOp {
  const put = PutRequest.create({
    key: encodeKey(key),
    value,
    ...(lease === undefined ? { ignoreLease: true } : { lease }),
  });
  return { request: { kind: "requestPut", value: put } };
}

function deleteOp(key: string): RequestOp {
  const value = DeleteRangeRequest.create({ key: encodeKey(key) });
  return { request: { kind: "requestDeleteRange", value } };
}

/**
 * Encodes a key with Node.js' buffer pool. A write contains three keys, and a separate ArrayBuffer
 * would cost more than the key itself.
 */
function encodeKey(key: string): Uint8Array {
  return Buffer.from(`${STORE_ROOT}${key}`);
}

async function withApiErrors<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    throw toApiError(error);
  }
}

/** Converts errors of the store to those of Kubernetes. */
function toApiError(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  if (error instanceof CompactedError || isEtcdError(error, "compacted")) {
    return expiredError("The resourceVersion for the provided list is too old.");
  }
  if (error instanceof RpcError) {
    switch (error.code) {
      case StatusCode.deadlineExceeded:
        return new ApiError("Timeout", `etcdserver: request timed out: ${error.message}`);
      case StatusCode.unavailable:
        return storeUnavailableError(error);
      case StatusCode.invalidArgument:
        if (isEtcdError(error, "requestTooLarge", "tooManyOps"))
          return new ApiError("RequestEntityTooLarge", error.message);
        return new ApiError("InternalError", error.message);
      case StatusCode.resourceExhausted:
        if (isEtcdError(error, "noSpace")) {
          const why = "the store refuses writes: its disk is full, or its quota is reached";
          return new ApiError("InternalError", `${why} (${error.message})`);
        }
        return new ApiError("InternalError", error.message);
      case StatusCode.outOfRange:
        return new ApiError("Timeout", `Too large resource version: ${error.message}`);
      default:
        return new ApiError("InternalError", error.message);
    }
  }
  return new ApiError("InternalError", errorText(error));
}

/**
 * Kubernetes clients retry a request after a response with Retry-After. If the store has already
 * applied a write, its retry could fail with a conflict.
 */
function storeUnavailableError(error: RpcError): ApiError {
  const causes = [{ reason: STORE_UNAVAILABLE, message: error.message }];
  const details = wasNotSent(error) ? { causes, retryAfterSeconds: 1 } : { causes };
  const message = `the store is not available: ${error.message}`;
  return new ApiError("ServiceUnavailable", message, details);
}
