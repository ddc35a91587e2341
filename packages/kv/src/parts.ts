/**
 * Exports a member's components for the simulator, which assembles them in its own environment
 * instead of calling `startStore`. This is not a public API.
 */
// State and disk
export { hasIdentity, identityOf } from "./cluster/data-dir.ts";
export { DataDirError } from "./disk/data-dir-error.ts";
export {
  fileLogMethods,
  type LogOptions,
  type MediumOptions,
  type MemberDisk,
} from "./disk/member-disk.ts";
export { type OpenState, openState } from "./state/open-state.ts";
export type { Pair, StateMedium } from "./backend/state-medium.ts";
export type { StoreLimits } from "./mvcc/store-limits.ts";
export { isDamage } from "./state/load-state.ts";
// The database below the medium
export { BackendError } from "./backend/backend-error.ts";
export type { BlockFileLimits } from "./backend/database-folder.ts";
export type {
  Database,
  DatabaseBatch,
  DatabaseFile,
  DatabaseFiles,
  DatabaseIterator,
  Databases,
  DatabaseSnapshot,
  KeyBounds,
} from "./backend/databases.ts";
export { DiskBudget } from "./backend/disk-budget.ts";
export { LevelBackend } from "./backend/level-backend.ts";
// Identity
export { findExistingCluster } from "./cluster/find-existing-cluster.ts";
export { type ClusterIdentity, deriveIdentity, type MemberIdentity } from "./cluster/identity.ts";
// The member around its state
export { MemberRemovedError } from "./cluster/membership-follower.ts";
export { type RunningMember, startMember } from "./member/member.ts";
// Metrics
// Entries of the log
export { lastEntryWithData } from "./consensus/startup-gate.ts";
export { RequestBatch } from "./gen/store.ts";
