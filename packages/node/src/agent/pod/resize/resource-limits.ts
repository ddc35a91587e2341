/**
 * Computes the limits that the runtime enforces for a container and its pod (the kubelet's
 * generateLinuxContainerResources). Pure.
 */
import { equalTrees } from "@sagong/api/codec";
import type { Container, Pod, ResourceRequirements } from "@sagong/api/gen/core-v1";
import { toMilliUnits, toWholeUnits } from "@sagong/api/meta";
import { podTotals, type ResourceList } from "@sagong/api/types";
import { podRequests } from "@sagong/scheduler/framework";
import type { ResourceLimits } from "../../runtime/model/resource-limits.ts";
import type { NodeContext } from "../node-context.ts";
import { enforcedResources } from "./container-resources.ts";
import { oomScoreAdjust } from "./oom-score.ts";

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

/**
 * Returns the limits of the pod as a whole (KEP-2837). Without pod-level resources, only its
 * containers have limits.
 */
export function podLimits(pod: Pod): ResourceLimits {
  const { cpu = 0 } = podRequests({ metadata: pod.metadata, spec: pod.spec });
  const limits = pod.spec?.resources ? totalLimits(pod) : {};
  return { cpuShares: sharesOf(cpu), ...cpuAndMemoryLimits({ limits }) };
}

/**
 * Returns the most that the pod can use of each limited resource: the pod-level limit, or else the
 * total of the containers' limits if every container has one.
 */
export function totalLimits({ spec }: Pod): ResourceList {
  if (!spec) return {};
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const hasLimit = ({ resources }: Pick<Container, "resources">, name: string): boolean =>
    toMilliUnits(resources?.limits?.[name]) > 0;
  const limited = Object.entries(podTotals(spec, "limits")).filter(
    ([name]) => hasLimit(spec, name) || containers.every((one) => hasLimit(one, name)),
  );
  return Object.fromEntries(limited);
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
