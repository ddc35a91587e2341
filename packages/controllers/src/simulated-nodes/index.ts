/** Nodes without machines, whose pods become ready without running. */
export type { SimulatedNodeSettings } from "./node-object.ts";
export { startSimulatedNodes } from "./start-simulated-nodes.ts";
