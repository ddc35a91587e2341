import type { Pod } from "@sagong/api/gen/core-v1";
import type { PodObservation } from "../pod-observation.ts";

/** Returns the observation of a pod that has a sandbox and volumes. `more` overrides fields. */
export function observePod(pod: Pod, more: Partial<PodObservation> = {}): PodObservation {
  return {
    pod,
    reported: undefined,
    nowMs: 0,
    sandbox: { id: "s", ip: "127.64.0.1" },
    containers: [],
    probes: new Map(),
    startFailures: new Map(),
    busy: new Set(),
    replaced: new Set(),
    reset: new Set(),
    interrupted: new Set(),
    messages: new Map(),
    withoutPort: new Set(),
    volumes: "ready",
    pendingResize: undefined,
    eviction: undefined,
    ...more,
  };
}
