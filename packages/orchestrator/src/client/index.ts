/** `sagong/client`: clients for any etcd v3 store and any Kubernetes API server. */
export { connectStore, type ConnectStoreOptions } from "./store/connect-store.ts";
export type { CallOptions } from "./store/call-options.ts";
export type {
  Listing,
  ListOptions,
  PutOptions,
  ReadOptions,
  ScanOptions,
  SortKey,
  StoreClient,
  WatchOptions,
} from "./store/store-client.ts";
export { bytes, type Codec, json, text } from "./store/codec.ts";
export type { Entry } from "./store/entry.ts";
export type { KeyRange } from "./store/key-range.ts";
export type { Change, LostChanges, Watch } from "./store/watch.ts";
export { type Comparison, type Condition, key, type KeyConditions } from "./store/condition.ts";
export type {
  Operation,
  OperationResult,
  OperationResults,
  Transaction,
  TransactionResult,
} from "./store/transaction.ts";
export {
  ConflictError,
  type Isolation,
  type SoftwareTransaction,
  type TransactOptions,
} from "./store/software-transaction.ts";
// Leases, and the locks and elections that use them
export type { Lease } from "./store/lease.ts";
export type { Held, HoldOptions } from "./store/queue-place.ts";
export type { Lock } from "./store/lock.ts";
export type { Election, Leadership, ObserveOptions } from "./store/election.ts";
// Administration
export type { Alarm, Member, MemberStatus, StoreAdmin } from "./store/admin/store-admin.ts";
export type { Access, Grant, Users } from "./store/admin/users.ts";
export { connectCluster, type ConnectClusterOptions } from "./objects/connect-cluster.ts";
export type { ClusterClient, ResourceType } from "./objects/cluster-client.ts";
export type {
  ObjectDeleteOptions,
  ObjectOptions,
  ObjectPatchOptions,
  ObjectWriteOptions,
  ResourceClient,
} from "./objects/resource-client.ts";
export type { InformerOptions, LiveObjects, ObjectHandler, Selection } from "./objects/informer.ts";
export type {
  ApplyOptions,
  HistoryOptions,
  LogOptions,
  ManifestSource,
  PlaceOptions,
  ReadyOptions,
  RecentChangesOptions,
  UndoOptions,
  UndoSinceOptions,
  UrlOptions,
} from "../object-options.ts";
export type {
  RecentChange,
  RecentChanges,
  ToldChange as ObjectChange,
  UndoSincePlan,
} from "@sagong/client/objects";
// Kubernetes objects
export type {
  ConfigMap,
  Container,
  Event,
  Namespace,
  Node,
  Pod,
  PodSpec,
  Secret,
  Service,
  ServiceAccount,
} from "@sagong/api/gen/core-v1";
export type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
export type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
export type { KubeObject } from "@sagong/api";
export type { Lease as KubeLease } from "@sagong/api/gen/coordination-v1";
export type { ObjectMeta } from "@sagong/api/gen/meta-v1";
// Errors that calls reject with
export { CompactedError, EtcdError, type EtcdErrorCode } from "@sagong/kv/client";
export { RpcError, StatusCode } from "@sagong/rpc";
export { ApiError, isApiError, type StatusReason } from "@sagong/api";
export { ConnectionError, KubeconfigError } from "@sagong/client/rest";
