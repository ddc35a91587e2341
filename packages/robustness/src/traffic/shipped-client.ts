/**
 * The client that programs get from `sagong/client`, with a channel to each member. Each attempt of a
 * write is recorded, because the client repeats some. Reads and lease calls are recorded as a whole.
 */
import { assertDefined } from "@sagong/base";
import { createEtcdClient, type EtcdClient, RangeRequest } from "@sagong/kv/client";
import { createStoreClient, type StoreClient } from "@sagong/kv/public-client";
import { KvService } from "@sagong/kv/testing";
import { type Channel, RpcError } from "@sagong/rpc";
import { putsOf } from "../check/request-effects.ts";
import {
  deleteAnswer,
  fromDelete,
  fromPut,
  fromRange,
  fromTxn,
  putAnswer,
  rangeAnswer,
  txnAnswer,
} from "../history/convert-operations.ts";
import { ANY_MEMBER, type KvRequest, type KvResponse } from "../history/history.ts";
import type { RecordedLease } from "../history/recording.ts";
import { shuffle } from "./random-choices.ts";
import type { TrafficClient } from "./traffic-client.ts";

const MS_PER_SECOND = 1_000;
const WRITES = new Map<
  unknown,
  { from(request: never): KvRequest; answer(response: never): KvResponse }
>([
  [KvService.methods.put, { from: fromPut, answer: putAnswer }],
  [KvService.methods.deleteRange, { from: fromDelete, answer: deleteAnswer }],
  [KvService.methods.txn, { from: fromTxn, answer: txnAnswer }],
]);

export class ShippedClient {
  readonly store: StoreClient;
  /** The layer below `store`. A call here happens behind the back of leases and locks. */
  readonly etcd: EtcdClient;
  /** The last key that the client has tried to attach to a lease. */
  leased: { readonly key: string; readonly lease: string } | undefined;
  readonly #owner: TrafficClient;

  constructor(owner: TrafficClient) {
    const { members, clock } = owner.run.surroundings;
    this.#owner = owner;
    const channels = shuffle(owner.random, members).map((member) => this.#connect(member));
    this.etcd = createEtcdClient({ channels }, { clock });
    this.#recordReads(this.etcd);
    this.#recordLeaseCalls(this.etcd);
    this.store = createStoreClient(this.etcd, clock, owner.random);
  }

  #connect(member: string): Channel {
    const channel = this.#owner.run.surroundings.connect(this.#owner.name, member);
    const unary = channel.unary.bind(channel);
    channel.unary = (method, request, options) => {
      const call = () => unary(method, request, options);
      const write = WRITES.get(method);
      // The method decides the types of its request and its response.
      return write
        ? this.#record(
            member,
            write.from(request as never),
            (one) => write.answer(one as never),
            call,
          )
        : call();
    };
    return channel;
  }

  #recordReads(etcd: EtcdClient): void {
    const range = etcd.range.bind(etcd);
    etcd.range = (request, options) => {
      const call = () => range(request, options);
      // The model cannot sort, and a read that its caller cancels is no failure of the store.
      if (request.sortTarget || options?.signal) return call();
      return this.#record(ANY_MEMBER, fromRange(RangeRequest.create(request)), rangeAnswer, call);
    };
  }

  async #record<Response>(
    member: string,
    request: KvRequest,
    answerOf: (response: Response) => KvResponse,
    call: () => Promise<Response>,
  ): Promise<Response> {
    const { run, name } = this.#owner;
    for (const { key, lease } of putsOf(request)) if (lease) this.leased = { key, lease };
    const operation = run.recorder.recordCall({ client: name, member }, request);
    try {
      const response = await call();
      const answer = answerOf(response);
      run.trackRevisions(answer);
      operation.recordAnswer(answer);
      return response;
    } catch (error) {
      if (error instanceof RpcError) operation.recordFailure(error);
      throw error;
    }
  }

  #recordLeaseCalls(etcd: EtcdClient): void {
    const { run, name } = this.#owner;
    const grant = etcd.leaseGrant.bind(etcd);
    const renew = etcd.leaseKeepAliveOnce.bind(etcd);
    const revoke = etcd.leaseRevoke.bind(etcd);
    const leases = new Map<bigint, RecordedLease>();
    const recordOf = (id: bigint): RecordedLease => assertDefined(leases.get(id), "a known lease");
    etcd.leaseGrant = async (request, options) => {
      const calledMs = run.nowMs;
      const response = await grant(request, options);
      const ttlMs = response.ttl * MS_PER_SECOND;
      const record = run.recorder.lease({ client: name, id: response.id, ttlMs, calledMs });
      leases.set(response.id, record);
      record.recordGrant({ ttlMs });
      return response;
    };
    etcd.leaseKeepAliveOnce = async (id, options) => {
      const answered = recordOf(id).recordRenewal();
      const response = await renew(id, options);
      answered({ ttlMs: Math.max(0, response.ttl) * MS_PER_SECOND });
      return response;
    };
    etcd.leaseRevoke = async (id, options) => {
      const acknowledged = recordOf(id).revoke();
      const response = await revoke(id, options);
      acknowledged();
      return response;
    };
  }
}

/** Returns undefined if the call fails as calls may during faults. Other errors are bugs, and are thrown. */
export async function unlessFailed<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    throwIfBug(error);
    return undefined;
  }
}

/** The client's own failures are plain errors or subclasses with a name, such as a lease that has ended. */
export function throwIfBug(error: unknown): void {
  const isBug = [TypeError, RangeError, ReferenceError].some((kind) => error instanceof kind);
  if (isBug || !(error instanceof Error)) throw error;
}
