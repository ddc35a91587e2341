/** The release archive, with Node inside. */
export { type ArchiveNode, inspectNode } from "./inspect-node.ts";
export { findOwnProgram, programFiles } from "./program-files.ts";
export { NODE_PACKAGES_FILE, writeArchive } from "./write-archive.ts";
