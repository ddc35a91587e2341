// Helpers for tests of other packages. The wire protocol is for calls that `StoreClient` does not have.
export {
  AlarmAction,
  AlarmRequest,
  type AlarmResponse,
  AlarmType,
  AuthenticateRequest,
  AuthRoleGrantPermissionRequest,
  AuthService,
  AuthUserAddRequest,
  ClusterService,
  CompactionRequest,
  DeleteRangeRequest,
  DowngradeAction,
  FilterType,
  HashKVRequest,
  KvService,
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseLeasesRequest,
  LeaseRevokeRequest,
  LeaseService,
  LeaseTimeToLiveRequest,
  MaintenanceService,
  type Member,
  MemberListRequest,
  MemberRemoveRequest,
  MemberUpdateRequest,
  PutRequest,
  RangeRequest,
  SnapshotRequest,
  StatusRequest,
  TxnRequest,
  WatchCancelRequest,
  WatchCreateRequest,
  WatchProgressRequest,
  WatchRequest,
  type WatchResponse,
  WatchService,
} from "../gen/rpc.js";
export { Permission, PermissionType, UserAddOptions } from "../gen/auth.js";
export {
  CampaignRequest,
  ElectionService,
  LeaderKey,
  LeaderRequest,
  type LeaderResponse,
  ProclaimRequest,
} from "../gen/election.js";
export { LockRequest, LockService } from "../gen/lock.js";
export { keysOfLease } from "./keys-of-lease.js";
export { simulateRebuilds } from "./simulate-rebuilds.js";
export { randomLimits, TINY_LIMITS } from "./tiny-limits.js";
export { STORE_LIMITS } from "../mvcc/store-limits.js";
export { HTTP_ROUTES, servedMethods } from "./routes.js";
export { JobHost, type JobThread } from "../mvcc/job-host.js";
