/** Backup functions that do not need a running member. `sagong kv snapshot` uses them. */
export { DamagedFileError } from "./bolt/damaged-file-error.js";
export { continuousBackup } from "./history/continuous-backup.js";
export { forceNewCluster } from "./force-new-cluster.js";
export { readBackup, type Wanted, withBackup } from "./history/open-backup.js";
export type { RestorableRange } from "./history/restorable.js";
export { restoreMember, type RestoreResult } from "./restore-member.js";
export { saveSnapshot } from "../disk/save-snapshot.js";
export { type FoundVersion, SnapshotContents, type StoreContents } from "./snapshot-contents.js";
export { SnapshotFile } from "./snapshot-file.js";
export { type SnapshotStatus, statusOf } from "./snapshot-status.js";
// The configuration of the restored member, from the flags of the store
export { loadStoreConfig } from "../config/load-store-config.js";
// The data directory of a member that does not run
export { readRecordedIdentity } from "../cluster/data-dir.js";
export { nodeMemberDisk } from "../disk/node-member-disk.js";
