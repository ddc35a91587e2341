/** Measures the load of this process. */
import { performance } from "node:perf_hooks";
import type { IngressServer } from "../http/ingress-server.js";
import type { ProcessLoad } from "./plan-processes.js";

export function loadOf(server: IngressServer, utilization: number): ProcessLoad {
  const { connections, activeConnections: active } = server;
  return { utilization, connections, active };
}

/**
 * Measures how busy the event loop is. The returned function reports the utilization since its last
 * call, from 0 to 1.
 */
export function loadMeter(): () => number {
  let before = performance.eventLoopUtilization();
  return () => {
    const now = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(now, before);
    before = now;
    return utilization;
  };
}
