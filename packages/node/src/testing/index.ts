/** Helpers for tests. */
export { missingForImages, writeShellRoot } from "../agent/runtime/oci/testing/shell-image.ts";
export { makeTopGroup, readCgroupFacts } from "../agent/runtime/cgroups/find-cgroups.ts";
export { VolumeError } from "../agent/pod/volumes/volume-context.ts";
export { LocalProvisioner } from "../agent/storage/local-provisioner.ts";
