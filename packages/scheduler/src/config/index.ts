/** Scheduler configuration files. */
export { loadSchedulerConfiguration } from "./load-configuration.js";
export type { SchedulerSettings } from "./read-configuration.js";
