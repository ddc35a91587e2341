/** The release archive, with Node inside. */
export { type ArchiveNode, inspectNode } from "./inspect-node.js";
export { findOwnProgram, programFiles } from "./program-files.js";
export { NODE_PACKAGES_FILE, writeArchive } from "./write-archive.js";
