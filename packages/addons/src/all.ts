/** All add-ons, for a cluster that runs in one process. */
export { controllerAddOns as controllers } from "./controllers.ts";
export { NODE_ADD_ONS as node } from "./node.ts";
