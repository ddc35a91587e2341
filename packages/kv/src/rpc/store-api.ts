/**
 * The interface between the gRPC edge and a member. Each call uses etcd's own messages and returns
 * the whole response, including the header. The edge decodes requests, checks metadata, maps errors
 * and counts calls. All decisions are made behind this interface. Refusals are `StoreError`s.
 */
import type { EncodedMessage } from "@sagong/rpc";
import type { EmptyResponse } from "../apply/request-types.ts";
import type { AuthChange } from "../auth/auth-store.ts";
import type { Caller } from "../authentication/authenticator.ts";
import type {
  AlarmRequest,
  AlarmResponse,
  AuthenticateRequest,
  AuthenticateResponse,
  AuthRoleGetResponse,
  AuthRoleListResponse,
  AuthStatusResponse,
  AuthUserGetResponse,
  AuthUserListResponse,
  CompactionRequest,
  CompactionResponse,
  DefragmentResponse,
  DowngradeRequest,
  DowngradeResponse,
  DeleteRangeRequest,
  DeleteRangeResponse,
  HashKVRequest,
  HashKVResponse,
  HashResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  MemberAddRequest,
  MemberAddResponse,
  MemberListRequest,
  MemberListResponse,
  MemberPromoteRequest,
  MemberPromoteResponse,
  MemberRemoveRequest,
  MemberRemoveResponse,
  MemberUpdateRequest,
  MemberUpdateResponse,
  MoveLeaderRequest,
  MoveLeaderResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  SnapshotResponse,
  StatusResponse,
  TxnRequest,
  TxnResponse,
} from "../gen/rpc.ts";

/** An `EncodedMessage` consists of stored bytes. It is used for answers that can hold many pairs. */
export type RangeAnswer = RangeResponse | EncodedMessage;
export type DeleteRangeAnswer = DeleteRangeResponse | EncodedMessage;
export type TxnAnswer = TxnResponse | EncodedMessage;

export interface KvApi {
  range(request: RangeRequest, caller?: Caller): RangeAnswer | PromiseLike<RangeAnswer>;
  /** Yields encoded RangeStreamResponses. */
  rangeStream(request: RangeRequest, caller?: Caller): AsyncIterable<EncodedMessage>;
  put(request: PutRequest, caller?: Caller): PromiseLike<PutResponse>;
  deleteRange(request: DeleteRangeRequest, caller?: Caller): PromiseLike<DeleteRangeAnswer>;
  txn(request: TxnRequest, caller?: Caller): TxnAnswer | PromiseLike<TxnAnswer>;
  compact(request: CompactionRequest, caller?: Caller): Promise<CompactionResponse>;
}

export interface LeaseApi {
  grant(request: LeaseGrantRequest, caller?: Caller): Promise<LeaseGrantResponse>;
  revoke(request: LeaseRevokeRequest, caller?: Caller): Promise<LeaseRevokeResponse>;
  keepAlive(
    request: LeaseKeepAliveRequest,
    caller?: Caller,
  ): LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse>;
  timeToLive(request: LeaseTimeToLiveRequest, caller?: Caller): Promise<LeaseTimeToLiveResponse>;
  leases(caller?: Caller): Promise<LeaseLeasesResponse>;
}

export interface ClusterApi {
  memberAdd(request: MemberAddRequest): Promise<MemberAddResponse>;
  memberRemove(request: MemberRemoveRequest): Promise<MemberRemoveResponse>;
  memberUpdate(request: MemberUpdateRequest): Promise<MemberUpdateResponse>;
  memberPromote(request: MemberPromoteRequest): Promise<MemberPromoteResponse>;
  memberList(request: MemberListRequest): Promise<MemberListResponse>;
}

export interface MaintenanceApi {
  alarm(request: AlarmRequest, caller?: Caller): Promise<AlarmResponse>;
  downgrade(request: DowngradeRequest, caller?: Caller): Promise<DowngradeResponse>;
  status(): StatusResponse;
  defragment(): DefragmentResponse;
  hash(caller?: Caller): Promise<HashResponse>;
  hashKv(request: HashKVRequest, caller?: Caller): Promise<HashKVResponse>;
  snapshot(signal: AbortSignal): AsyncIterable<SnapshotResponse>;
  moveLeader(request: MoveLeaderRequest): Promise<MoveLeaderResponse>;
}

export interface AuthApi {
  change(change: AuthChange, caller: Caller): Promise<EmptyResponse>;
  authenticate(request: AuthenticateRequest): Promise<AuthenticateResponse>;
  status(): Promise<AuthStatusResponse>;
  user(name: string, caller: Caller): Promise<AuthUserGetResponse>;
  users(): Promise<AuthUserListResponse>;
  role(name: string, caller: Caller): Promise<AuthRoleGetResponse>;
  roles(): Promise<AuthRoleListResponse>;
}

/** Leader state for the `hasleader` metadata, which etcd's `WithRequireLeader` sends. */
export interface LeaderAvailability {
  hasLeader(): boolean;
  /** Calls `listener` each time the member has had no leader for three election timeouts. */
  onLeaderMissing(listener: () => void): () => void;
}
