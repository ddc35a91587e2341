/**
 * A client that adds a prefix to all keys and hides it from its user (like clientv3's namespace).
 * Locks, elections and transactions on this client are in the namespace, too.
 */
import { concatBytes, prefixEnd, startsWithBytes } from "@sagong/base";
import type { Event, KeyValue } from "../gen/kv.ts";
import {
  type Compare,
  DeleteRangeRequest,
  type DeleteRangeResponse,
  PutRequest,
  type PutResponse,
  RangeRequest,
  type RangeResponse,
  type RequestOp,
  type ResponseOp,
  TxnRequest,
  type TxnResponse,
} from "../gen/rpc.ts";
import type { EtcdClient, StoreWatch, WatchBatch } from "./etcd-client.ts";

/** Closing the returned client also closes `client`. `call()` forwards requests unchanged. */
export function namespacedClient(client: EtcdClient, prefix: Uint8Array): EtcdClient {
  const names = new KeyPrefixer(prefix);
  return {
    range: async (request, options) =>
      names.stripRangeResponse(
        await client.range(names.range(RangeRequest.create(request)), options),
      ),
    async *rangeStream(request, options) {
      const parts = client.rangeStream(names.range(RangeRequest.create(request)), options);
      for await (const part of parts) yield names.stripRangeResponse(part);
    },
    put: async (request, options) =>
      names.stripPutResponse(await client.put(names.put(PutRequest.create(request)), options)),
    deleteRange: async (request, options) => {
      const inside = names.range(DeleteRangeRequest.create(request));
      return names.stripDeleteResponse(await client.deleteRange(inside, options));
    },
    txn: async (request, options) =>
      names.stripTxnResponse(await client.txn(names.txn(TxnRequest.create(request)), options)),
    watch: (spec) => names.watch(client.watch({ ...spec, ...names.range(spec) })),
    leaseTimeToLive: async (request, options) => {
      const response = await client.leaseTimeToLive(request, options);
      const keys = response.keys.filter((key) => startsWithBytes(key, prefix));
      return { ...response, keys: keys.map((key) => names.stripPrefix(key)) };
    },
    compact: (...args) => client.compact(...args),
    leaseGrant: (...args) => client.leaseGrant(...args),
    leaseRevoke: (...args) => client.leaseRevoke(...args),
    leaseLeases: (...args) => client.leaseLeases(...args),
    leaseKeepAliveOnce: (...args) => client.leaseKeepAliveOnce(...args),
    leaseKeepAlive: (...args) => client.leaseKeepAlive(...args),
    memberList: (...args) => client.memberList(...args),
    sync: (...args) => client.sync(...args),
    status: (...args) => client.status(...args),
    hashKv: (...args) => client.hashKv(...args),
    snapshot: (...args) => client.snapshot(...args),
    alarms: (...args) => client.alarms(...args),
    call: (...args) => client.call(...args),
    close: () => client.close(),
  };
}

/** Adds the prefix to requests and removes it from responses. */
export class KeyPrefixer {
  readonly #prefix: Uint8Array;

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix;
  }

  stripPrefix(key: Uint8Array): Uint8Array {
    return key.subarray(this.#prefix.length);
  }

  put(request: PutRequest): PutRequest {
    return { ...request, key: this.#addPrefix(request.key) };
  }

  range<Range extends { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array }>(
    request: Range,
  ): Range {
    const { key, rangeEnd } = request;
    if (!rangeEnd || rangeEnd.length === 0) return { ...request, key: this.#addPrefix(key) };
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    return {
      ...request,
      key: this.#addPrefix(key),
      rangeEnd: isOpen ? prefixEnd(this.#prefix) : this.#addPrefix(rangeEnd),
    };
  }

  txn({ compare, success, failure }: TxnRequest): TxnRequest {
    return {
      compare: compare.map((condition): Compare => this.range(condition)),
      success: success.map((operation) => this.#prefixOp(operation)),
      failure: failure.map((operation) => this.#prefixOp(operation)),
    };
  }

  stripRangeResponse(response: RangeResponse): RangeResponse {
    return { ...response, kvs: response.kvs.map((pair) => this.#stripPair(pair)) };
  }

  stripPutResponse(response: PutResponse): PutResponse {
    const { prevKv } = response;
    return prevKv ? { ...response, prevKv: this.#stripPair(prevKv) } : response;
  }

  stripDeleteResponse(response: DeleteRangeResponse): DeleteRangeResponse {
    return { ...response, prevKvs: response.prevKvs.map((pair) => this.#stripPair(pair)) };
  }

  stripTxnResponse(response: TxnResponse): TxnResponse {
    return {
      ...response,
      responses: response.responses.map((each) => this.#stripResponseOp(each)),
    };
  }

  watch(watch: StoreWatch): StoreWatch {
    const batches = this.#batches(watch);
    return {
      [Symbol.asyncIterator]: () => batches,
      requestProgress: () => watch.requestProgress(),
    };
  }

  async *#batches(watch: StoreWatch): AsyncGenerator<WatchBatch> {
    for await (const batch of watch) {
      yield { ...batch, events: batch.events.map((event) => this.stripEvent(event)) };
    }
  }

  /** An empty key stays empty, so that the store refuses it. */
  #addPrefix(key: Uint8Array): Uint8Array {
    return key.length === 0 ? key : concatBytes([this.#prefix, key]);
  }

  #stripPair(pair: KeyValue): KeyValue {
    return { ...pair, key: this.stripPrefix(pair.key) };
  }

  stripEvent(event: Event): Event {
    const { kv, prevKv } = event;
    return { ...event, kv: kv && this.#stripPair(kv), prevKv: prevKv && this.#stripPair(prevKv) };
  }

  #prefixOp({ request }: RequestOp): RequestOp {
    switch (request?.kind) {
      case "requestRange":
        return { request: { ...request, value: this.range(request.value) } };
      case "requestPut":
        return { request: { ...request, value: this.put(request.value) } };
      case "requestDeleteRange":
        return { request: { ...request, value: this.range(request.value) } };
      case "requestTxn":
        return { request: { ...request, value: this.txn(request.value) } };
      case undefined:
        return { request };
    }
  }

  #stripResponseOp({ response }: ResponseOp): ResponseOp {
    switch (response?.kind) {
      case "responseRange":
        return { response: { ...response, value: this.stripRangeResponse(response.value) } };
      case "responsePut":
        return { response: { ...response, value: this.stripPutResponse(response.value) } };
      case "responseDeleteRange":
        return { response: { ...response, value: this.stripDeleteResponse(response.value) } };
      case "responseTxn":
        return { response: { ...response, value: this.stripTxnResponse(response.value) } };
      case undefined:
        return { response };
    }
  }
}
