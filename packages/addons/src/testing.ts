/** Helpers for tests. */
export { pendingDumpPath } from "./backups/pending-dump.ts";
export { startEmpty } from "./backups/restore-volume.ts";
export { VolumeBackups } from "./backups/volume-backups.ts";
