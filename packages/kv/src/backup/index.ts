/** Backup functions that do not need a running member. `sagong kv snapshot` uses them. */
export { DamagedFileError } from "./bolt/damaged-file-error.ts";
export { continuousBackup } from "./history/continuous-backup.ts";
export { forceNewCluster } from "./force-new-cluster.ts";
export type { BackupSource } from "./history/backup-reader.ts";
export { folderStorage, openStorage } from "./history/backup-storage.ts";
export { readAttachment, readBackup, type Wanted, withBackup } from "./history/open-backup.ts";
export type { RestorableRange } from "./history/restorable.ts";
export { restoreMember, type RestoreResult } from "./restore-member.ts";
export { saveSnapshot } from "../disk/save-snapshot.ts";
export { type FoundVersion, SnapshotContents, type StoreContents } from "./snapshot-contents.ts";
export { SnapshotFile } from "./snapshot-file.ts";
export { type SnapshotStatus, statusOf } from "./snapshot-status.ts";
// The configuration of the restored member, from the flags of the store
export { loadStoreConfig } from "../config/load-store-config.ts";
// The data directory of a member that does not run
export { readRecordedIdentity } from "../cluster/data-dir.ts";
export { nodeMemberDisk } from "../disk/node-member-disk.ts";
