/**
 * The client of the store, for our own components and for other programs. It works with every etcd
 * v3 server, including ours. Requests and responses are etcd's own messages.
 */
import type {
  AlarmResponse,
  CompactionRequest,
  CompactionResponse,
  DeleteRangeRequest,
  DeleteRangeResponse,
  HashKVRequest,
  HashKVResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  MemberListResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  SnapshotResponse,
  StatusResponse,
  TxnRequest,
  TxnResponse,
} from "../gen/rpc.ts";
import type { Event } from "../gen/kv.ts";
import type { MethodDescriptor } from "@sagong/rpc";

export interface ClientCallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Timeout in milliseconds for the whole call, including retries. */
  readonly timeoutMs?: number | undefined;
  /** Repeats a write even if it may have happened. For writes that do no harm twice. */
  readonly isRepeatable?: boolean | undefined;
}

export interface WatchSpec {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** The first revision to deliver. Default: the next one. */
  readonly startRevision?: number;
  readonly prevKv?: boolean;
  /** Reports only deletions. */
  readonly omitsPuts?: boolean;
  /** Also yields batches without events, which report the progress of the store. */
  readonly progressNotify?: boolean;
  /**
   * Lets the server split large responses. The client still yields whole revisions. Useful for a
   * watch on all keys.
   */
  readonly fragment?: boolean;
  /**
   * Delivers the last revision again after a broken connection. The caller can compare it to detect
   * that the store has been restored.
   */
  readonly repeatsLast?: boolean;
  /**
   * The watch probes its member, and fails if no member has served it for this time. Default: it
   * sends no probes, and retries for ever.
   */
  readonly leaderWaitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface WatchBatch {
  /** All changes up to this revision have been delivered. */
  readonly revision: number;
  readonly events: readonly Event[];
  /** The header of the member that answered. */
  readonly header: ResponseHeader | undefined;
}

export interface StoreWatch extends AsyncIterable<WatchBatch> {
  /**
   * Asks the member to report the progress of the watch in a batch without events (etcd's
   * WatchProgressRequest). Without a connection, the request is sent as soon as there is one. There
   * is no answer while the watch lags behind, so the caller must ask again.
   */
  requestProgress(): void;
}

/** Rejects with `RpcError`s that have etcd's codes and texts. Watches may also end with `CompactedError`. */
export interface EtcdClient {
  range(request: Partial<RangeRequest>, options?: ClientCallOptions): Promise<RangeResponse>;
  /**
   * Reads a large range in parts, all at one revision. Only the last part has the header, `more`
   * and `count`. If the server cannot stream the request, the only part is the answer of `range`.
   * A failure after the first part is not retried. A stream has no default timeout.
   */
  rangeStream(
    request: Partial<RangeRequest>,
    options?: ClientCallOptions,
  ): AsyncIterable<RangeResponse>;
  put(request: Partial<PutRequest>, options?: ClientCallOptions): Promise<PutResponse>;
  deleteRange(
    request: Partial<DeleteRangeRequest>,
    options?: ClientCallOptions,
  ): Promise<DeleteRangeResponse>;
  txn(request: Partial<TxnRequest>, options?: ClientCallOptions): Promise<TxnResponse>;
  compact(
    request: Partial<CompactionRequest>,
    options?: ClientCallOptions,
  ): Promise<CompactionResponse>;
  /** Continues after a broken connection, without missing or repeated events. */
  watch(spec: WatchSpec): StoreWatch;
  leaseGrant(
    request: Partial<LeaseGrantRequest>,
    options?: ClientCallOptions,
  ): Promise<LeaseGrantResponse>;
  leaseRevoke(id: bigint, options?: ClientCallOptions): Promise<LeaseRevokeResponse>;
  leaseTimeToLive(
    request: Partial<LeaseTimeToLiveRequest>,
    options?: ClientCallOptions,
  ): Promise<LeaseTimeToLiveResponse>;
  leaseLeases(options?: ClientCallOptions): Promise<LeaseLeasesResponse>;
  /** Renews the lease once. The `ttl` of the answer is 0 or less if the lease does not exist. */
  leaseKeepAliveOnce(id: bigint, options?: ClientCallOptions): Promise<LeaseKeepAliveResponse>;
  /** Renews the lease until aborted. Resolves when the lease no longer exists. */
  leaseKeepAlive(id: bigint, signal: AbortSignal): Promise<void>;
  memberList(options?: ClientCallOptions): Promise<MemberListResponse>;
  /**
   * Asks the members for their client URLs and uses them from now on (clientv3's Sync). Resolves
   * with the endpoints. A client that uses TLS ignores URLs without TLS. The call has no effect if
   * the client was created with channels.
   */
  sync(options?: ClientCallOptions): Promise<readonly string[]>;
  /** Returns the status of the member at the current endpoint. */
  status(options?: ClientCallOptions): Promise<StatusResponse>;
  /** Returns the hash of the keys on the member at the current endpoint. */
  hashKv(request: Partial<HashKVRequest>, options?: ClientCallOptions): Promise<HashKVResponse>;
  /**
   * Streams the current store as an etcd database file. The last part is the SHA-256 of all earlier
   * parts. All parts come from the endpoint that was current when the call started.
   */
  snapshot(options?: ClientCallOptions): AsyncIterable<SnapshotResponse>;
  /** Returns the active alarms of all members. */
  alarms(options?: ClientCallOptions): Promise<AlarmResponse>;
  /** Calls any other unary method of etcd's services, for example `AuthService.methods.userAdd`. */
  call<Request, Response extends { readonly header?: ResponseHeader | undefined }>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: NoInfer<Partial<Request>>,
    options?: ClientCallOptions,
  ): Promise<Response>;
  close(): Promise<void>;
}

/** Changes that a watch still needed have been compacted. The client must read the state again. */
export class CompactedError extends Error {
  override readonly name: string = "CompactedError";
  /** The first revision whose changes the store still has. */
  readonly compactRevision: number;
  /** The header of the response that reported the compaction. */
  readonly header: ResponseHeader | undefined;
  /** The first revision that the watch had not delivered yet. Changes from here up to `compactRevision` are lost. */
  readonly wantedRevision: number;

  constructor(compactRevision: number, header?: ResponseHeader, wantedRevision = 0) {
    super(`etcdserver: mvcc: required revision has been compacted (at ${compactRevision})`);
    this.compactRevision = compactRevision;
    this.header = header;
    this.wantedRevision = wantedRevision;
  }
}
