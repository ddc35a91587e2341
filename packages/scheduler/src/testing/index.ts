/** Objects for tests. */
export { nodeOf, type NodeOptions, podOf } from "./cluster-objects.ts";
