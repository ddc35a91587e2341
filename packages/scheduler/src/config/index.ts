/** Scheduler configuration files. */
export { loadSchedulerConfiguration } from "./load-configuration.ts";
export type { SchedulerSettings } from "./read-configuration.ts";
