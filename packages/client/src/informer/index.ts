/** Local copies of resources. */
export { Informer, type InformerDependencies } from "./informer.ts";
export type { IndexDefinition } from "./object-index.ts";
export type { Projection } from "./informer.ts";
export { SharedObjects } from "./shared-objects.ts";
export { refuseWrite, trimmed } from "./trimmed.ts";
