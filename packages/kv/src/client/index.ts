/** The client of the store, and etcd's messages and services that it uses. */
export { createEtcdClient, type EtcdClientOptions } from "./create-etcd-client.js";
export {
  type ClientCallOptions,
  CompactedError,
  type EtcdClient,
  type StoreWatch,
  type WatchBatch,
  type WatchSpec,
} from "./etcd-client.js";
export { wasNotSent } from "./endpoints.js";
export { EtcdError, type EtcdErrorCode, isEtcdError } from "./etcd-error.js";
export { createReloadingReader } from "../tls/reload-files.js";
export { FULL_ALONE_TEXT } from "../errors/space-shortage.js";
export { findShortage } from "./find-shortage.js";
export { hasReachedQuota } from "./has-reached-quota.js";
export { namespacedClient } from "./namespaced-client.js";
export type { Credentials } from "./user-channel.js";
export { leave, Queue, setValue, type JoinResult } from "./queue.js";
// Messages of the client
export { Permission, PermissionType } from "../gen/auth.js";
export { FollowService, type FollowStatus } from "../gen/follow.js";
export { Event, EventType, KeyValue } from "../gen/kv.js";
export {
  AlarmAction,
  AlarmRequest,
  AlarmResponse,
  AlarmType,
  AuthDisableRequest,
  AuthEnableRequest,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGetRequest,
  AuthRoleGetResponse,
  AuthRoleGrantPermissionRequest,
  AuthRoleListRequest,
  AuthRoleListResponse,
  AuthRoleRevokePermissionRequest,
  AuthService,
  AuthStatusRequest,
  AuthStatusResponse,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGetRequest,
  AuthUserGetResponse,
  AuthUserGrantRoleRequest,
  AuthUserListRequest,
  AuthUserListResponse,
  AuthUserRevokeRoleRequest,
  ClusterService,
  Compare,
  CompareResult,
  CompareTarget,
  type CompactionResponse,
  DefragmentRequest,
  DeleteRangeRequest,
  DeleteRangeResponse,
  DowngradeAction,
  DowngradeRequest,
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
  MemberListRequest,
  MemberListResponse,
  MemberPromoteRequest,
  MemberRemoveRequest,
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
  type SnapshotResponse,
  type StatusResponse,
  TxnRequest,
  TxnResponse,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
} from "../gen/rpc.js";
