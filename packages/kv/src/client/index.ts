/** The client of the store, and etcd's messages and services that it uses. */
export { createEtcdClient, type EtcdClientOptions } from "./create-etcd-client.ts";
export {
  type ClientCallOptions,
  CompactedError,
  type EtcdClient,
  type StoreWatch,
  type WatchBatch,
  type WatchSpec,
} from "./etcd-client.ts";
export { wasNotSent } from "./endpoints.ts";
export { EtcdError, type EtcdErrorCode, isEtcdError, isTransient } from "./etcd-error.ts";
export { firstExpiryMs } from "../tls/first-expiry.ts";
export { createReloadingReader } from "../tls/reload-files.ts";
export { FULL_ALONE_TEXT } from "../errors/space-shortage.ts";
export { findShortage } from "./find-shortage.ts";
export { KeyPrefixer, namespacedClient } from "./namespaced-client.ts";
export type { Credentials } from "./user-channel.ts";
export { leave, Queue, setValue, type JoinResult } from "./queue.ts";
// Messages of the client
export { Permission, PermissionType } from "../gen/auth.ts";
export { FollowService, type FollowStatus } from "../gen/follow.ts";
export { MonitorService } from "../gen/monitor.ts";
export { Event, EventType, KeyValue } from "../gen/kv.ts";
export {
  AlarmAction,
  AlarmRequest,
  AlarmResponse,
  AlarmType,
  AuthEnableRequest,
  AuthRoleGetResponse,
  AuthRoleListResponse,
  AuthService,
  AuthStatusResponse,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserGetResponse,
  AuthUserListResponse,
  ClusterService,
  Compare,
  CompareResult,
  CompareTarget,
  type CompactionResponse,
  DefragmentRequest,
  DeleteRangeRequest,
  DeleteRangeResponse,
  DowngradeAction,
  DowngradeResponse,
  type HashKVResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveResponse,
  MaintenanceService,
  type Member,
  MemberAddRequest,
  MemberAddResponse,
  MemberListResponse,
  MemberUpdateRequest,
  MoveLeaderRequest,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  type RequestOp,
  ResponseHeader,
  type ResponseOp,
  SortOrder,
  SortTarget,
  type StatusResponse,
  TxnRequest,
  TxnResponse,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
} from "../gen/rpc.ts";
export { FailedAttempts } from "./endpoints.ts";
