/**
 * The components of a member, for the simulator, which combines them in another environment than
 * `startStore`. This is not a public API.
 */
// State and disk
export { claimDataDir, hasIdentity, identityOf } from "./cluster/data-dir.js";
export { DataDirError } from "./disk/data-dir-error.js";
export { logIn, type LogOptions, type MediumOptions, type MemberDisk } from "./disk/member-disk.js";
export { type OpenState, openState, type OpenStateDependencies } from "./state/open-state.js";
export type { ImageSteps, Pair, StateMedium } from "./backend/state-medium.js";
export { KvStateMachine, type KvStateMachineParts } from "./state/kv-state-machine.js";
// The database below the medium
export { BackendError } from "./backend/backend-error.js";
export type { BlockFileLimits } from "./backend/database-folder.js";
export type {
  Database,
  DatabaseBatch,
  DatabaseFile,
  DatabaseFiles,
  DatabaseIterator,
  DatabaseReader,
  Databases,
  DatabaseSnapshot,
} from "./backend/databases.js";
export { LevelBackend, type LevelBackendOptions } from "./backend/level-backend.js";
// Identity
export { findExistingCluster } from "./cluster/find-existing-cluster.js";
export { type ClusterIdentity, identify, idText, type MemberIdentity } from "./cluster/identity.js";
// The member around its state
export type { MemberSurroundings } from "./member/surroundings.js";
export { type RunningMember, startMember } from "./member/member.js";
export type { MemberParts } from "./member/open-parts.js";
export { GRPC_OVERHEAD_BYTES } from "./member/open-services.js";
// Metrics
export { MetricsRegistry } from "@sagong/base";
export { createStoreMetrics, type StoreMetrics } from "./http/store-metrics.js";
// Entries of the log
export { lastEntryWithData } from "./consensus/startup-gate.js";
export { type InternalRequest, RequestBatch } from "./gen/store.js";
