/** Helpers for tests. */
export { missingForImages, writeShellRoot } from "../agent/runtime/oci/testing/shell-image.js";
export { makeTopGroup, readCgroupFacts } from "../agent/runtime/cgroups/find-cgroups.js";
