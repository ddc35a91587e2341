/** Local copies of resources. */
export { Informer, type InformerDependencies } from "./informer.js";
export type { IndexDefinition } from "./object-index.js";
export type { Projection } from "./informer.js";
export { SharedObjects } from "./shared-objects.js";
export { refuseWrite, trimmed } from "./trimmed.js";
