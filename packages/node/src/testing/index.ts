/** Helpers for tests. */
export { missingForImages, writeShellRoot } from "../agent/runtime/oci/testing/shell-image.js";
export { makeTopGroup, readCgroupFacts } from "../agent/runtime/cgroups/find-cgroups.js";
export { VolumeBackups } from "../agent/backups/volume-backups.js";
export { pendingDumpPath } from "../agent/pod/volumes/pending-dump.js";
export { VolumeError } from "../agent/pod/volumes/volume-context.js";
export { LocalProvisioner } from "../agent/storage/local-provisioner.js";
