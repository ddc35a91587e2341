/** Filters and scores. Pure. */
export { DEFAULT_PLUGINS } from "./default-plugins.ts";
export { devicesIn } from "./dynamic-resources/device-pools.ts";
export { extendedResourcesOf } from "./dynamic-resources/extended-resources.ts";
export { nodeAffinity, requiredNodeAffinity } from "./node-affinity.ts";
export { nodePorts } from "./node-ports.ts";
export { findUntoleratedTaints, hasBlockingTaint, taintToleration } from "./taint-toleration.ts";
