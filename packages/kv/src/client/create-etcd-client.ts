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
} from "../gen/rpc.ts";
import { Endpoints, REQUIRE_LEADER, type RetryPolicy } from "./endpoints.ts";
import { asEtcdError, isTransient } from "./etcd-error.ts";
import { LeaderSearch } from "./leader-search.ts";
import {
  type ClientCallOptions,
  type EtcdClient,
  type StoreWatch,
  type WatchSpec,
} from "./etcd-client.ts";
import { ResumingWatch } from "./resuming-watch.ts";
import { type Credentials, type GivenToken, UserChannel } from "./user-channel.ts";

export interface EtcdClientOptions {
  /** URLs such as `http://host:port`. Either `endpoints` or `channels` is required. */
  readonly endpoints?: readonly string[];
  /** Existing channels, for example within one process. */
  readonly channels?: readonly Channel[];
  readonly tls?: ChannelOptions["tls"];
  /** The user for all calls. Default: no user. */
  readonly user?: Credentials | GivenToken | undefined;
  readonly patience?: ChannelOptions["patience"];
  readonly maxResponseBytes?: number | undefined;
  /** The transport of the channels that are created for `endpoints`. */
  readonly transport?: Transport | undefined;
  /** Sends calls and watches to the leader, whichever member that is. Useful for clients that write much. */
  readonly prefersLeader?: boolean;
}

const RENEWAL_RETRY_MS = 100;
const LEASE_METHODS: ReadonlySet<unknown> = new Set([
  LeaseService.methods.leaseGrant,
  LeaseService.methods.leaseRevoke,
]);
const LEADER_METHODS: ReadonlySet<unknown> = new Set([
  ...Object.values(KvService.methods),
  ...LEASE_METHODS,
]);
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
    return new ResumingWatch(spec, this.#endpoints, this.#clock);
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
        if (!isTransient(error)) throw error;
        this.#endpoints.leave(channel);
        await sleep(this.#clock, RENEWAL_RETRY_MS, signal);
      }
    }
  }

  close(): Promise<void> {
    return this.#endpoints.close();
  }

  /** Whether a call should try other members, and not wait at one that has no leader. */
  get #hasChoice(): boolean {
    return this.#leaderSearch === undefined && this.#endpoints.all.length > 1;
  }

  async #renew(
    channel: Channel,
    id: bigint,
    { signal, timeoutMs }: ClientCallOptions,
  ): Promise<LeaseKeepAliveResponse> {
    const call = channel.duplex(LeaseService.methods.leaseKeepAlive, {
      ...(this.#hasChoice && { metadata: REQUIRE_LEADER }),
      ...(signal ? { signal } : {}),
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });
    await call.send(LeaseKeepAliveRequest.create({ id }));
    call.end();
    for await (const response of call.responses) return response;
    throw new RpcError(StatusCode.unavailable, "the keepalive stream ended without an answer");
  }

  #call<Request, Response extends { readonly header?: ResponseHeader | undefined }>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request,
    options: ClientCallOptions & { readonly repeat: RetryPolicy },
  ): Promise<Response> {
    const needsLeader =
      this.#hasChoice &&
      LEADER_METHODS.has(method) &&
      !(request as Partial<RangeRequest>).serializable; // Only ranges have the field.
    const attempt = (channel: Channel, timeoutMs: number): Promise<Response> =>
      channel.unary(method, request, {
        timeoutMs,
        ...(needsLeader && { metadata: REQUIRE_LEADER }),
        ...(options.signal ? { signal: options.signal } : {}),
      });
    // A transaction that arrives late could put back a key that its client has deleted since.
    const isHarmless =
      options.repeat === "always" || (options.isRepeatable && LEASE_METHODS.has(method));
    const send = (): Promise<Response> =>
      needsLeader && isHarmless
        ? this.#endpoints.callHedged(options.repeat, options, attempt)
        : this.#endpoints.call(options.repeat, options, attempt);
    return this.#leaderSearch?.call(options.repeat, send) ?? send();
  }
}
