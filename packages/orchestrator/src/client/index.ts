/** `sagong/client`: clients for any etcd v3 store and any Kubernetes API server. */
export {
  type Access,
  type Alarm,
  bytes,
  type CallOptions,
  type Change,
  type Codec,
  type Comparison,
  type Condition,
  ConflictError,
  connectStore,
  type ConnectStoreOptions,
  type Election,
  type Entry,
  type Grant,
  type Held,
  type HoldOptions,
  type Isolation,
  json,
  key,
  type KeyConditions,
  type KeyRange,
  type Leadership,
  type LeadOptions,
  type Lease,
  type Listing,
  type ListOptions,
  type Lock,
  type LostChanges,
  type Member,
  type MemberStatus,
  type Mirror,
  type MirrorOptions,
  type ObserveOptions,
  type Operation,
  type OperationResult,
  type OperationResults,
  type PutOptions,
  type ReadOptions,
  type RecoveryOptions,
  type RegisterOptions,
  type Registration,
  type ScanOptions,
  type SoftwareTransaction,
  type SortKey,
  type StoreAdmin,
  type StoreClient,
  text,
  type Transaction,
  type TransactionResult,
  type TransactOptions,
  type Users,
  type Watch,
  type WatchOptions,
} from "@sagong/kv/public-client";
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
