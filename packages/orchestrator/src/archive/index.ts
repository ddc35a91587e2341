/** The release archive, with Node inside. */
export { type ArchiveNode, inspectNode } from "./inspect-node.js";
export { findOwnProgram } from "./program-files.js";
export { writeArchive } from "./write-archive.js";
