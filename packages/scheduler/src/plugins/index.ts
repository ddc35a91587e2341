/** Filters and scores. Pure. */
export { DEFAULT_PLUGINS } from "./default-plugins.js";
export { devicesIn } from "./dynamic-resources/device-pools.js";
export { extendedResourcesOf } from "./dynamic-resources/extended-resources.js";
export { nodeAffinity, requiredNodeAffinity } from "./node-affinity.js";
export { nodePorts } from "./node-ports.js";
export { findUntoleratedTaints, hasBlockingTaint, taintToleration } from "./taint-toleration.js";
