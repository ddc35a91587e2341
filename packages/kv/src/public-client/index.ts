/** The store's client in `sagong/client`, for any etcd v3 store. */
export type { Alarm, Member, MemberStatus, StoreAdmin } from "./admin/store-admin.ts";
export type { Access, Grant, Users } from "./admin/users.ts";
export type { CallOptions } from "./call-options.ts";
export { bytes, type Codec, json, text } from "./codec.ts";
export { type Comparison, type Condition, key, type KeyConditions } from "./condition.ts";
export { connectStore, type ConnectStoreOptions } from "./connect-store.ts";
export { createStoreClient } from "./create-store-client.ts";
export type { Election, Leadership, LeadOptions, ObserveOptions } from "./election.ts";
export type { Entry } from "./entry.ts";
export type { KeyRange } from "./key-range.ts";
export type { Lease } from "./lease.ts";
export type { Lock } from "./lock.ts";
export type { Mirror, MirrorOptions } from "./mirror.ts";
export type { RecoveryOptions } from "./recovery.ts";
export type { RegisterOptions, Registration } from "./registration.ts";
export type { Held, HoldOptions } from "./queue-place.ts";
export {
  ConflictError,
  type Isolation,
  type SoftwareTransaction,
  type TransactOptions,
} from "./software-transaction.ts";
export type {
  Listing,
  ListOptions,
  PutOptions,
  ReadOptions,
  ScanOptions,
  SortKey,
  StoreClient,
  WatchOptions,
} from "./store-client.ts";
export type {
  Operation,
  OperationResult,
  OperationResults,
  Transaction,
  TransactionResult,
} from "./transaction.ts";
export type { Change, LostChanges, Watch } from "./watch.ts";
