/**
 * Computes the limits that the runtime enforces for a container and its pod (the kubelet's
 * generateLinuxContainerResources). Pure.
 */
import { equalTrees } from "@sagong/api/codec";
import type { Container, Pod, ResourceRequirements } from "@sagong/api/gen/core-v1";
import { toMilliUnits, toWholeUnits } from "@sagong/api/meta";
import { podRequests } from "@sagong/scheduler/framework";
import type { ResourceLimits } from "../../runtime/model/resource-limits.js";
import type { NodeContext } from "../node-context.js";
import { enforcedResources } from "./container-resources.js";
import { oomScoreAdjust } from "./oom-score.js";

export function containerLimits(
  pod: Pod,
  container: Container,
  { allocatable }: Pick<NodeContext, "allocatable">,
): ResourceLimits {
  const resources = enforcedResources(pod, container);
  const { requests, limits } = resources;
  return {
    cpuShares: sharesOf(toMilliUnits(requests?.["cpu"] ?? limits?.["cpu"])),
    ...cpuAndMemoryLimits(resources),
    oomScoreAdjust: oomScoreAdjust(pod, container, toWholeUnits(allocatable["memory"])),
  };
}

/** Returns the limits of the pod as a whole (KEP-2837). Its containers have their own limits. */
export function podLimits(pod: Pod): ResourceLimits {
  const { cpu = 0 } = podRequests({ metadata: pod.metadata, spec: pod.spec });
  return { cpuShares: sharesOf(cpu), ...cpuAndMemoryLimits(pod.spec?.resources ?? {}) };
}

/** Whether the pod-level limits match the pod's allocated resources. */
export function podLimitsMatch(limits: ResourceLimits, pod: Pod): boolean {
  return equalTrees(limits, podLimits(pod));
}

/**
 * Returns pod limits that are large enough for its containers both before and after a resize. They
 * apply during the resize, because the kernel refuses a control group with higher limits than its
 * parent.
 */
export function limitsDuringResize(before: ResourceLimits, after: ResourceLimits): ResourceLimits {
  const { cpuMilli, memoryBytes, ...rest } = after;
  const hasCpuLimit = before.cpuMilli !== undefined && cpuMilli !== undefined;
  const hasMemoryLimit = before.memoryBytes !== undefined && memoryBytes !== undefined;
  return {
    ...rest,
    ...(hasCpuLimit ? { cpuMilli: Math.max(before.cpuMilli, cpuMilli) } : {}),
    ...(hasMemoryLimit ? { memoryBytes: Math.max(before.memoryBytes, memoryBytes) } : {}),
  };
}

/** Returns CPU and memory limits. A limit of 0 means no limit. */
function cpuAndMemoryLimits({ limits }: ResourceRequirements): ResourceLimits {
  const [cpuMilli, memoryBytes] = [toMilliUnits(limits?.["cpu"]), toWholeUnits(limits?.["memory"])];
  return { ...(cpuMilli > 0 ? { cpuMilli } : {}), ...(memoryBytes > 0 ? { memoryBytes } : {}) };
}

function sharesOf(milli: number): number {
  return Math.floor((milli * 1_024) / 1_000);
}
