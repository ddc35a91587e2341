/** The scheduler. */
export type { Decision } from "./scheduler.ts";
export { runScheduler, startScheduler } from "./start-scheduler.ts";
