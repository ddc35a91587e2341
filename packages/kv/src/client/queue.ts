/**
 * A queue of keys with a common prefix, sorted by age. The owner of the oldest key holds the lock
 * or is the leader. Each key is attached to its owner's lease. The key ends with the lease's id in
 * hexadecimal, so each lease is in a queue only once. etcd's own clients use the same format
 * (client/v3/concurrency), so they can wait in the same queue.
 *
 * All requests are ordinary store calls made as the caller. A queue has no permissions of its own.
 */
import { concatBytes, encodeUtf8, prefixEnd } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { CompactedError, type EtcdClient, type WatchSpec } from "./etcd-client.ts";
import { EventType, type KeyValue } from "../gen/kv.ts";
import {
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  type ResponseHeader,
  SortOrder,
  SortTarget,
  type TxnResponse,
} from "../gen/rpc.ts";

/** A key in a queue. */
export interface QueueEntry {
  readonly key: Uint8Array;
  /**
   * The revision in which the key was created. It defines the position in the queue, and proves
   * that the key has not been replaced.
   */
  readonly revision: number;
  readonly lease: bigint;
}

export interface JoinResult extends QueueEntry {
  /** The previous pair if the lease was already in the queue. */
  readonly previous: KeyValue | undefined;
  readonly header: ResponseHeader | undefined;
}

/**
 * TTL in seconds of the lease that is created when the caller passes no lease. Same as in etcd's
 * sessions.
 */
const LEASE_TTL = 60;

export class Queue {
  readonly #store: EtcdClient;
  readonly #prefix: Uint8Array;
  readonly #signal: AbortSignal;
  readonly #leaderWaitMs: number | undefined;

  constructor(store: EtcdClient, name: Uint8Array, signal: AbortSignal, leaderWaitMs?: number) {
    this.#store = store;
    this.#prefix = concatBytes([name, encodeUtf8("/")]);
    this.#signal = signal;
    this.#leaderWaitMs = leaderWaitMs;
  }

  /** Joins the queue at its end. A lease that is already in the queue keeps its place and its value. */
  async join(lease: bigint, value: Uint8Array): Promise<JoinResult> {
    const options = { signal: this.#signal, isRepeatable: true };
    const owner = lease === 0n ? await this.#newLease() : lease;
    const key = concatBytes([this.#prefix, encodeUtf8(owner.toString(16))]);
    const { header, succeeded, responses } = await this.#store.txn(
      {
        compare: [compareCreateRevision(key, 0)],
        success: [putOp({ key, value, lease: owner })],
        failure: [{ request: { kind: "requestRange", value: RangeRequest.create({ key }) } }],
      },
      options,
    );
    const answer = responses[0]?.response;
    const previous = answer?.kind === "responseRange" ? answer.value.kvs[0] : undefined;
    const revision = succeeded ? header?.revision : previous?.createRevision;
    return { key, lease: owner, revision: revision ?? 0, previous, header };
  }

  /**
   * Resolves when all older keys have been deleted, with a revision at which `place` is first.
   * Resolves with undefined if `place` is gone, too. `check` sees each key that the call waits for,
   * and may throw.
   */
  async waitUntilFirst(
    { revision }: QueueEntry,
    check?: (key: KeyValue) => void,
  ): Promise<number | undefined> {
    for (;;) {
      const { kvs, header } = await this.#oldestOrNewest(SortOrder.DESCEND, 2, revision);
      const seen = header?.revision ?? 0;
      const before = kvs.find(({ createRevision }) => createRevision < revision);
      if (!before) return kvs.length > 0 ? seen : undefined;
      check?.(before);
      await this.#next({ key: before.key, startRevision: seen + 1 }, EventType.DELETE);
    }
  }

  /** Resolves when `place` has been deleted. It is known to exist at the revision `seen`. */
  async waitUntilGone({ key, revision }: QueueEntry, seen: number): Promise<void> {
    for (let last = seen; ;) {
      if (await this.#next({ key, startRevision: last + 1 }, EventType.DELETE)) return;
      const { kvs, header } = await this.#store.range({ key }, { signal: this.#signal });
      if (kvs[0]?.createRevision !== revision) return;
      last = header?.revision ?? last;
    }
  }

  async first(): Promise<{
    readonly header: ResponseHeader | undefined;
    readonly kv: KeyValue | undefined;
  }> {
    const { header, kvs } = await this.#oldestOrNewest(SortOrder.ASCEND, 1);
    return { header, kv: kvs[0] };
  }

  /**
   * Yields the values of whichever key is first in the queue. Intermediate values may be skipped,
   * but the latest value never is. Ends when the signal is aborted.
   */
  async *watchFirst(): AsyncGenerator<{
    readonly header: ResponseHeader | undefined;
    readonly kv: KeyValue;
  }> {
    while (!this.#signal.aborted) {
      const { header, kv } = await this.first();
      const startRevision = (header?.revision ?? 0) + 1;
      if (!kv) {
        const rangeEnd = prefixEnd(this.#prefix);
        await this.#next({ key: this.#prefix, rangeEnd, startRevision }, EventType.PUT);
        continue;
      }
      yield { header, kv };
      yield* this.#valuesOf(kv.key, startRevision);
    }
  }

  async #newLease(): Promise<bigint> {
    const { id } = await this.#store.leaseGrant({ ttl: LEASE_TTL }, { signal: this.#signal });
    return id;
  }

  #oldestOrNewest(sortOrder: number, limit: number, maxCreateRevision = 0) {
    return this.#store.range(
      {
        key: this.#prefix,
        rangeEnd: prefixEnd(this.#prefix),
        sortTarget: SortTarget.CREATE,
        sortOrder,
        maxCreateRevision,
        limit,
      },
      { signal: this.#signal },
    );
  }

  /**
   * Yields the values until the key is deleted or its changes have been compacted. In both cases,
   * the caller reads the queue again.
   */
  async *#valuesOf(key: Uint8Array, startRevision: number) {
    try {
      for await (const { header, events } of this.#watch({ key, startRevision })) {
        for (const { type, kv } of events) {
          if (type === EventType.DELETE || !kv) return;
          yield { header, kv };
        }
      }
    } catch (error) {
      if (!(error instanceof CompactedError)) throw error;
    }
  }

  /** Waits for an event of this type. Resolves with false if the events have been compacted. */
  async #next(spec: WatchSpec, wanted: number): Promise<boolean> {
    try {
      for await (const { events } of this.#watch(spec)) {
        if (events.some(({ type }) => type === wanted)) return true;
      }
    } catch (error) {
      // The caller reads the current state again.
      if (!(error instanceof CompactedError)) throw error;
    }
    return false;
  }

  async *#watch(spec: WatchSpec) {
    yield* this.#store.watch({ ...spec, signal: this.#signal, leaderWaitMs: this.#leaderWaitMs });
    // A watch ends only when its signal is aborted.
    throw new RpcError(StatusCode.cancelled, "context canceled");
  }
}

/** Writes the value if `place` still exists. `succeeded` tells whether it did. */
export function setValue(
  store: EtcdClient,
  { key, revision, lease }: QueueEntry,
  value: Uint8Array,
): Promise<TxnResponse> {
  return store.txn({
    compare: [compareCreateRevision(key, revision)],
    success: [putOp({ key, value, lease })],
  });
}

/** Deletes the key, unless another owner has created it again. */
export function leave(
  store: EtcdClient,
  { key, revision }: Pick<QueueEntry, "key" | "revision">,
): Promise<TxnResponse> {
  const value = DeleteRangeRequest.create({ key });
  return store.txn(
    {
      compare: [compareCreateRevision(key, revision)],
      success: [{ request: { kind: "requestDeleteRange", value } }],
    },
    { isRepeatable: true },
  );
}

function compareCreateRevision(key: Uint8Array, revision: number): Compare {
  return Compare.create({
    key,
    target: CompareTarget.CREATE,
    result: CompareResult.EQUAL,
    targetUnion: { kind: "createRevision", value: revision },
  });
}

function putOp(fields: Pick<PutRequest, "key" | "value" | "lease">): RequestOp {
  return { request: { kind: "requestPut", value: PutRequest.create(fields) } };
}
