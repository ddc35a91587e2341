/** Helpers for tests. */
export { missingForImages, writeShellRoot } from "../agent/runtime/oci/testing/shell-image.js";
