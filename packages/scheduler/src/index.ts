/** The scheduler. */
export type { Decision } from "./scheduler.js";
export { runScheduler, startScheduler } from "./start-scheduler.js";
