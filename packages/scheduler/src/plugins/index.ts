/** The scheduler's filter and score plugins. They do no I/O. */
export { DEFAULT_PLUGINS } from "./default-plugins.js";
export { devicesIn } from "./dynamic-resources/device-pools.js";
export { nodeAffinity, requiredNodeAffinity } from "./node-affinity.js";
export { nodePorts } from "./node-ports.js";
export { isKeptAway, taintToleration, findUntoleratedTaints } from "./taint-toleration.js";
