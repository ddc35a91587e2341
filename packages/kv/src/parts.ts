/**
 * Exports a member's components for the simulator, which assembles them in its own environment
 * instead of calling `startStore`. This is not a public API.
 */
// State and disk
export { hasIdentity, identityOf } from "./cluster/data-dir.js";
export { DataDirError } from "./disk/data-dir-error.js";
export {
  fileLogMethods,
  type LogOptions,
  type MediumOptions,
  type MemberDisk,
} from "./disk/member-disk.js";
export { type OpenState, openState } from "./state/open-state.js";
export type { Pair, StateMedium } from "./backend/state-medium.js";
export type { StoreLimits } from "./mvcc/store-limits.js";
export { isDamage } from "./state/load-state.js";
// The database below the medium
export { BackendError } from "./backend/backend-error.js";
export type { BlockFileLimits } from "./backend/database-folder.js";
export type {
  Database,
  DatabaseBatch,
  DatabaseFile,
  DatabaseFiles,
  DatabaseIterator,
  Databases,
  DatabaseSnapshot,
  KeyBounds,
} from "./backend/databases.js";
export { DiskBudget } from "./backend/disk-budget.js";
export { LevelBackend } from "./backend/level-backend.js";
// Identity
export { findExistingCluster } from "./cluster/find-existing-cluster.js";
export {
  type ClusterIdentity,
  deriveIdentity,
  idText,
  type MemberIdentity,
} from "./cluster/identity.js";
// The member around its state
export { MemberRemovedError } from "./cluster/membership-follower.js";
export type { MemberDependencies } from "./member/surroundings.js";
export { type RunningMember, startMember } from "./member/member.js";
export type { MemberParts } from "./member/open-parts.js";
// Metrics
export { MetricsRegistry } from "@sagong/base";
export { createStoreMetrics, type StoreMetrics } from "./http/store-metrics.js";
// Entries of the log
export { lastEntryWithData } from "./consensus/startup-gate.js";
export { RequestBatch } from "./gen/store.js";
