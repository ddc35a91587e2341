/**
 * Decides which containers the kernel kills first when the machine is out of memory. Containers in
 * pods without requests come first, then containers that use more than they request (the kubelet's
 * GetContainerOOMScoreAdjust). Pure.
 */
import { qosClass } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { toWholeUnits } from "@sagong/api/meta";
import { podRequests } from "@sagong/scheduler/framework";
import { isSidecar } from "../pod-observation.ts";

const FIRST = 1_000;
const LAST = -997;
const NODE_CRITICAL = "system-node-critical";

/** Returns a value for `oom_score_adj` (proc(5)). `nodeBytes`: memory of the node. */
export function oomScoreAdjust(pod: Pod, container: Container, nodeBytes: number): number {
  const quality = qosClass(pod);
  if (quality === "Guaranteed" || pod.spec?.priorityClassName === NODE_CRITICAL) return LAST;
  if (quality === "BestEffort") return FIRST;
  const requested = memoryOf(container);
  const least = Math.min(...(pod.spec?.containers ?? []).map(memoryOf));
  // A sidecar must not be killed before the containers that need it. Its request therefore counts
  // as at least the smallest of their requests.
  const own = isSidecar(pod, container) ? Math.max(requested, least) : requested;
  const part = (own + unassignedMemory(pod)) / Math.max(1, nodeBytes);
  return Math.min(FIRST - 1, Math.max(FIRST + LAST, FIRST - Math.floor(FIRST * part)));
}

/**
 * Subtracts the containers' memory requests from the pod-level request, and returns each
 * container's equal share of the rest.
 */
function unassignedMemory({ metadata, spec }: Pod): number {
  const ofPod = toWholeUnits(spec?.resources?.requests?.["memory"]);
  if (ofPod === 0) return 0;
  const { containers = [], initContainers = [] } = spec ?? {};
  const { memory = 0 } = podRequests({ metadata, spec: { containers, initContainers } });
  return Math.floor((ofPod - memory) / (containers.length + initContainers.length));
}

function memoryOf({ resources }: Container): number {
  return toWholeUnits(resources?.requests?.["memory"]);
}
