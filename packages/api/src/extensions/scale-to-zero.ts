/**
 * Annotations that scale a workload to zero replicas while its Services are unused. The
 * autoscaler's controller marks the Services. Each node's proxy reports their use as Events, which
 * every proxy may write. Pure.
 */
import { parseDurationMs } from "@sagong/base";

/** An autoscaler annotation that sets how long the last pod runs without traffic, such as `10m`. */
export const IDLE_TIMEOUT = "sagong.dev/idle-timeout";
/**
 * A Service annotation that names the autoscaler of the Service's pods. The controller writes it.
 * Proxies report the use of such a Service, and hold its connections while it has no endpoint.
 */
export const ON_DEMAND = "sagong.dev/on-demand";
/** Reason of the Events about a Service that is in use. */
export const SERVICE_IN_USE = "ServiceInUse";
/** The interval at which a proxy reports that a Service is still in use. */
export const USE_REPORT_MS = 5_000;

const DEFAULT_IDLE_MS = 300_000;
/** Minimum idle timeout: two report intervals, so that one report may be late. */
const MIN_IDLE_MS = 2 * USE_REPORT_MS;

/** Parses the annotation into milliseconds. Throws an error that names the expected format. */
export function parseIdleTimeoutMs(text: string | undefined): number {
  if (text === undefined) return DEFAULT_IDLE_MS;
  const ms = parseDurationMs(text);
  if (ms !== undefined && ms >= MIN_IDLE_MS) return ms;
  throw new Error(`must be a duration of at least ${MIN_IDLE_MS / 1_000}s, such as 10m`);
}
