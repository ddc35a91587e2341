/** The implementation of `EtcdClient`, over channels of @sagong/rpc. */
import { type Clock, delay, sleep } from "@sagong/base";
import {
  type Channel,
  type ChannelOptions,
  createChannel,
  type MethodDescriptor,
  RpcError,
  StatusCode,
  type Transport,
} from "@sagong/rpc";
import {
  AlarmAction,
  AlarmRequest,
  ClusterService,
  CompactionRequest,
  DeleteRangeRequest,
  HashKVRequest,
  KvService,
  FilterType,
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  LeaseLeasesRequest,
  LeaseRevokeRequest,
  LeaseService,
  LeaseTimeToLiveRequest,
  MaintenanceService,
  MemberListRequest,
  PutRequest,
  RangeRequest,
  type RangeResponse,
  SnapshotRequest,
  StatusRequest,
  TxnRequest,
  type ResponseHeader,
  WatchCreateRequest,
  WatchProgressRequest,
  type WatchResponse,
  WatchService,
} from "../gen/rpc.ts";
import { Endpoints, type RetryPolicy } from "./endpoints.ts";
import { asEtcdError, isEtcdError } from "./etcd-error.ts";
import { FragmentAssembler } from "./fragments.ts";
import { LeaderSearch } from "./leader-search.ts";
import {
  type ClientCallOptions,
  CompactedError,
  type EtcdClient,
  type StoreWatch,
  type WatchBatch,
  type WatchSpec,
} from "./etcd-client.ts";
import { type Credentials, UserChannel } from "./user-channel.ts";

export interface EtcdClientOptions {
  /** URLs such as `http://host:port`. Either `endpoints` or `channels` is required. */
  readonly endpoints?: readonly string[];
  /** Existing channels, for example within one process. */
  readonly channels?: readonly Channel[];
  readonly tls?: ChannelOptions["tls"];
  /** The user for all calls. Default: no user. */
  readonly user?: Credentials | undefined;
  readonly patience?: ChannelOptions["patience"];
  readonly maxResponseBytes?: number | undefined;
  /** The transport of the channels that are created for `endpoints`. */
  readonly transport?: Transport | undefined;
  /** Sends calls and watches to the leader, whichever member that is. Useful for clients that write much. */
  readonly prefersLeader?: boolean;
}

const WATCH_RETRY_MS = 100;
/** Makes a member end the stream while it has no leader. A member that is cut off would stay silent. */
const REQUIRE_LEADER = { hasleader: "true" };
/** Number of renewals per TTL of a lease, as in clientv3. */
const RENEWALS_PER_TTL = 3;

export function createEtcdClient(
  options: EtcdClientOptions,
  { clock }: { readonly clock: Clock },
): EtcdClient {
  const { endpoints = [], channels, tls, transport, user, patience, maxResponseBytes } = options;
  const withLogin = (channel: Channel): Channel =>
    user ? new UserChannel(channel, user) : channel;
  const connect = (endpoint: string): Channel =>
    withLogin(
      createChannel({
        endpoint,
        transport,
        patience,
        ...(tls ? { tls } : {}),
        ...(maxResponseBytes === undefined ? {} : { maxResponseBytes }),
      }),
    );
  const { prefersLeader = false } = options;
  const ends = new Endpoints(channels?.map(withLogin) ?? endpoints, {
    clock,
    connect,
    // The leader search runs only after an election. If the client left a slow leader, it would not
    // switch back.
    staysWhereSlow: prefersLeader,
  });
  const isChoice = prefersLeader && ends.all.length > 1;
  return new Client(ends, clock, isChoice ? new LeaderSearch(ends, clock) : undefined);
}

class Client implements EtcdClient {
  readonly #endpoints: Endpoints;
  readonly #clock: Clock;
  readonly #leaderSearch: LeaderSearch | undefined;

  constructor(endpoints: Endpoints, clock: Clock, leaderSearch: LeaderSearch | undefined) {
    this.#endpoints = endpoints;
    this.#clock = clock;
    this.#leaderSearch = leaderSearch;
  }

  range: EtcdClient["range"] = (request, options) =>
    this.#call(KvService.methods.range, RangeRequest.create(request), {
      repeat: "always",
      ...options,
    });

  async *rangeStream(
    request: Partial<RangeRequest>,
    options: ClientCallOptions = {},
  ): AsyncGenerator<RangeResponse> {
    const { signal, timeoutMs } = options;
    const limits = {
      ...(signal ? { signal } : {}),
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    };
    const opened = await this.#endpoints.call("always", options, async (channel) => {
      const stream = channel.serverStream(
        KvService.methods.rangeStream,
        RangeRequest.create(request),
        limits,
      );
      const messages = stream[Symbol.asyncIterator]();
      try {
        return { messages, first: await messages.next() };
      } catch (error) {
        if (error instanceof RpcError && error.code === StatusCode.unimplemented) return undefined;
        throw error;
      }
    });
    if (opened === undefined) return yield await this.range(request, options);
    const { messages, first } = opened;
    try {
      for (let next = first; !next.done; next = await messages.next()) {
        if (next.value.rangeResponse) yield next.value.rangeResponse;
      }
    } catch (error) {
      throw asEtcdError(error);
    } finally {
      await messages.return?.();
    }
  }

  put: EtcdClient["put"] = (request, options) =>
    this.#call(KvService.methods.put, PutRequest.create(request), {
      repeat: "not-sent",
      ...options,
    });

  deleteRange: EtcdClient["deleteRange"] = (request, options) =>
    this.#call(KvService.methods.deleteRange, DeleteRangeRequest.create(request), {
      repeat: "not-sent",
      ...options,
    });

  txn: EtcdClient["txn"] = (request, options) =>
    this.#call(KvService.methods.txn, TxnRequest.create(request), {
      repeat: "not-sent",
      ...options,
    });

  compact: EtcdClient["compact"] = (request, options) =>
    this.#call(KvService.methods.compact, CompactionRequest.create(request), {
      repeat: "not-sent",
      ...options,
    });

  leaseGrant: EtcdClient["leaseGrant"] = (request, options) =>
    this.#call(LeaseService.methods.leaseGrant, LeaseGrantRequest.create(request), {
      repeat: "not-sent",
      ...options,
    });

  leaseRevoke: EtcdClient["leaseRevoke"] = (id, options) =>
    this.#call(LeaseService.methods.leaseRevoke, LeaseRevokeRequest.create({ id }), {
      repeat: "not-sent",
      ...options,
    });

  leaseTimeToLive: EtcdClient["leaseTimeToLive"] = (request, options) =>
    this.#call(LeaseService.methods.leaseTimeToLive, LeaseTimeToLiveRequest.create(request), {
      repeat: "always",
      ...options,
    });

  leaseLeases: EtcdClient["leaseLeases"] = (options) =>
    this.#call(LeaseService.methods.leaseLeases, LeaseLeasesRequest.create(), {
      repeat: "always",
      ...options,
    });

  leaseKeepAliveOnce: EtcdClient["leaseKeepAliveOnce"] = (id, options = {}) =>
    this.#endpoints.call("always", options, (channel, timeoutMs) =>
      this.#renew(channel, id, { timeoutMs, signal: options.signal }),
    );

  memberList: EtcdClient["memberList"] = (options) =>
    this.#call(
      ClusterService.methods.memberList,
      MemberListRequest.create({ linearizable: true }),
      {
        repeat: "always",
        ...options,
      },
    );

  sync: EtcdClient["sync"] = async (options) => {
    const { members } = await this.memberList(options);
    // Members without a name have not started yet, and learners serve only a few methods.
    const serving = members.filter(({ name, isLearner }) => name !== "" && !isLearner);
    return this.#endpoints.replace(serving.flatMap(({ clientUrls }) => clientUrls));
  };

  status: EtcdClient["status"] = (options) =>
    this.#call(MaintenanceService.methods.status, StatusRequest.create(), {
      repeat: "always",
      ...options,
    });

  hashKv: EtcdClient["hashKv"] = (request, options) =>
    this.#call(MaintenanceService.methods.hashKv, HashKVRequest.create(request), {
      repeat: "always",
      ...options,
    });

  alarms: EtcdClient["alarms"] = (options) =>
    this.#call(MaintenanceService.methods.alarm, AlarmRequest.create({ action: AlarmAction.GET }), {
      repeat: "always",
      ...options,
    });

  snapshot: EtcdClient["snapshot"] = ({ signal, timeoutMs } = {}) =>
    this.#endpoints.current.serverStream(
      MaintenanceService.methods.snapshot,
      SnapshotRequest.create(),
      { ...(signal ? { signal } : {}), ...(timeoutMs === undefined ? {} : { timeoutMs }) },
    );

  call: EtcdClient["call"] = (method, request, options) =>
    this.#call(method, method.request.create(request), { repeat: "not-sent", ...options });

  watch(spec: WatchSpec): StoreWatch {
    const progress: ProgressRequester = { ask: undefined, isWanted: false };
    const batches = this.#watch(spec, progress);
    return {
      [Symbol.asyncIterator]: () => batches,
      requestProgress: () => {
        if (progress.ask) progress.ask();
        else progress.isWanted = true;
      },
    };
  }

  async *#watch(spec: WatchSpec, progress: ProgressRequester): AsyncGenerator<WatchBatch> {
    let next = spec.startRevision ?? 0;
    const { signal, leaderWaitMs = Infinity } = spec;
    let givesUpAtMs: number | undefined;
    while (!signal?.aborted) {
      const channel = this.#endpoints.current;
      const attempt = { spec, next, progress, isMoved: false };
      const fragments = new FragmentAssembler();
      try {
        for await (const response of this.#watchOnce(channel, attempt)) {
          const { header } = response;
          givesUpAtMs = undefined;
          const events = fragments.take(response);
          if (response.fragment && events.length === 0) continue;
          // The revision in etcd's header may be ahead of the events that a slow watch has
          // received. Only the events tell how far the watch has come.
          const revision = events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0;
          if (response.created) {
            // Remembers the start revision, so that a reconnect does not skip any changes.
            if (next === 0) next = revision + 1;
            continue;
          }
          next = Math.max(next, spec.repeatsLast ? revision : revision + 1);
          yield { revision, events, header };
        }
      } catch (error) {
        if (signal?.aborted) return;
        if (attempt.isMoved) continue;
        if (!(error instanceof RpcError) || !isRetried(error.code)) throw asEtcdError(error);
        this.#endpoints.leave(channel);
        if (isEtcdError(error, "noLeader")) {
          const nowMs = this.#clock.monotonicMs();
          givesUpAtMs ??= nowMs + leaderWaitMs;
          if (nowMs >= givesUpAtMs) throw asEtcdError(error);
        }
      }
      if (!attempt.isMoved) await sleep(this.#clock, WATCH_RETRY_MS, signal);
    }
  }

  async leaseKeepAlive(id: bigint, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const channel = this.#endpoints.current;
      try {
        const { ttl } = await this.#renew(channel, id, { signal });
        if (ttl <= 0) return;
        await delay(this.#clock, (ttl * 1000) / RENEWALS_PER_TTL, signal);
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof RpcError) || !isRetried(error.code)) throw error;
        this.#endpoints.leave(channel);
        await sleep(this.#clock, WATCH_RETRY_MS, signal);
      }
    }
  }

  close(): Promise<void> {
    return this.#endpoints.close();
  }

  async #renew(
    channel: Channel,
    id: bigint,
    { signal, timeoutMs }: ClientCallOptions,
  ): Promise<LeaseKeepAliveResponse> {
    const call = channel.duplex(LeaseService.methods.leaseKeepAlive, {
      ...(signal ? { signal } : {}),
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });
    await call.send(LeaseKeepAliveRequest.create({ id }));
    call.end();
    for await (const response of call.responses) return response;
    throw new RpcError(StatusCode.unavailable, "the keepalive stream ended without an answer");
  }

  async *#watchOnce(channel: Channel, attempt: WatchAttempt): AsyncGenerator<WatchResponse> {
    const { spec, next, progress } = attempt;
    const options = { metadata: REQUIRE_LEADER, ...(spec.signal && { signal: spec.signal }) };
    const call = channel.duplex(WatchService.methods.watch, options);
    const create = WatchCreateRequest.create({
      key: spec.key,
      ...(spec.rangeEnd ? { rangeEnd: spec.rangeEnd } : {}),
      startRevision: next,
      prevKv: spec.prevKv ?? false,
      filters: spec.omitsPuts ? [FilterType.NOPUT] : [],
      progressNotify: spec.progressNotify ?? false,
      fragment: spec.fragment ?? false,
    });
    const stay = this.#endpoints.onPreferred(() => {
      attempt.isMoved = true;
      call.cancel();
    });
    try {
      await call.send({ requestUnion: { kind: "createRequest", value: create } });
      progress.ask = () => {
        const value = WatchProgressRequest.create();
        // A broken stream reports the error to its reader, which opens another one.
        call.send({ requestUnion: { kind: "progressRequest", value } }).catch(() => {});
      };
      if (progress.isWanted) progress.ask();
      progress.isWanted = false;
      for await (const response of call.responses) {
        if (response.compactRevision > 0) {
          throw new CompactedError(response.compactRevision, response.header, next);
        }
        if (response.canceled) {
          throw new RpcError(
            StatusCode.failedPrecondition,
            response.cancelReason || "watch canceled",
          );
        }
        yield response;
      }
    } finally {
      stay();
      progress.ask = undefined;
      call.cancel();
    }
  }

  #call<Request, Response extends { readonly header?: ResponseHeader | undefined }>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request,
    options: ClientCallOptions & { readonly repeat: RetryPolicy },
  ): Promise<Response> {
    const send = (): Promise<Response> =>
      this.#endpoints.call(options.repeat, options, (channel, timeoutMs) =>
        channel.unary(method, request, {
          timeoutMs,
          ...(options.signal ? { signal: options.signal } : {}),
        }),
      );
    return this.#leaderSearch?.call(options.repeat, send) ?? send();
  }
}

/** Sends a progress request on the current connection. Undefined if there is no connection. */
interface ProgressRequester {
  ask: (() => void) | undefined;
  /** Progress was requested while there was no connection. */
  isWanted: boolean;
}

interface WatchAttempt {
  readonly spec: WatchSpec;
  /** The first revision to deliver. */
  readonly next: number;
  readonly progress: ProgressRequester;
  /** The stream was ended to connect to another member. */
  isMoved: boolean;
}

/** Whether a stream error is retried. Errors caused by the request itself are not. */
function isRetried(code: number): boolean {
  return (
    code === StatusCode.unavailable ||
    code === StatusCode.internal ||
    code === StatusCode.cancelled ||
    code === StatusCode.unknown
  );
}
