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
} from "../gen/rpc.ts";
export { Permission, PermissionType, UserAddOptions } from "../gen/auth.ts";
export {
  CampaignRequest,
  ElectionService,
  LeaderKey,
  LeaderRequest,
  type LeaderResponse,
  ProclaimRequest,
} from "../gen/election.ts";
export { LockRequest, LockService } from "../gen/lock.ts";
export { keysOfLease } from "./keys-of-lease.ts";
export { simulateRebuilds } from "./simulate-rebuilds.ts";
export { randomLimits, TINY_LIMITS } from "./tiny-limits.ts";
export { STORE_LIMITS } from "../mvcc/store-limits.ts";
export { HTTP_ROUTES, servedMethods } from "./routes.ts";
export { JobHost, type JobThread } from "../mvcc/job-host.ts";
export { simulateBusyBackup } from "./simulate-busy-backup.ts";
