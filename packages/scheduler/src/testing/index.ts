/** Objects for tests. */
export { nodeOf, type NodeParts, podOf } from "./cluster-objects.js";
