/**
 * Computes how much of a quota a pod uses. Its requests and limits count until it has ended.
 * Afterwards it counts only as a stored object (`count/pods`).
 */
import type { ContainerStatus, Pod, PodAffinityTerm, PodSpec } from "../gen/core-v1.ts";
import { findBy } from "../list-search.ts";
import { qosClass } from "../pod-qos.ts";
import { hasEnded } from "../pod-state.ts";
import { matchesLabels } from "../selectors/label-selector.ts";
import { podTotals, type ResourceList } from "../types/pod-totals.ts";
import { isExtendedResource, isHugePages } from "../types/resource-name.ts";
import { amountOf } from "../types/resource-requirements.ts";
import type { QuotaCounter } from "./counter.ts";
import { largestOf, sumOf } from "./resource-list.ts";

const COMPUTE = ["cpu", "memory", "ephemeral-storage"];
const NAMES = [
  "count/pods",
  "pods",
  ...COMPUTE.flatMap((name) => [name, `requests.${name}`, `limits.${name}`]),
];
/** Resources that every container must specify if a quota limits them. Kubernetes requires no others. */
const MANDATORY = ["cpu", "memory"].flatMap((name) => [name, `requests.${name}`, `limits.${name}`]);

export const POD_COUNTER: QuotaCounter<Pod> = {
  counts: (name) =>
    NAMES.includes(name) ||
    isHugePages(name) ||
    name.startsWith("requests.hugepages-") ||
    (name.startsWith("requests.") && isExtendedResource(name.slice("requests.".length))),
  usageOf: (pod, nowMs) => {
    if (!pod.spec || hasEnded(pod) || isDeletionOverdue(pod, nowMs)) return { "count/pods": "1" };
    const { overhead = {} } = pod.spec;
    const limits = largestTotal(pod.spec, pod.status, "limits");
    const limitless = Object.keys(overhead).filter((name) => amountOf(limits[name]) === 0n);
    const ofLimits = Object.entries(overhead).filter(([name]) => !limitless.includes(name));
    const usage = usageOf(
      sumOf([largestTotal(pod.spec, pod.status, "requests"), overhead]),
      sumOf([limits, Object.fromEntries(ofLimits)]),
    );
    return { "count/pods": "1", pods: "1", ...usage };
  },
  isInScope: ({ scopeName, operator, values }, pod) => {
    switch (scopeName) {
      case "Terminating":
        return hasDeadline(pod);
      case "NotTerminating":
        return !hasDeadline(pod);
      case "BestEffort":
        return qosClass(pod) === "BestEffort";
      case "NotBestEffort":
        return qosClass(pod) !== "BestEffort";
      case "CrossNamespacePodAffinity":
        return affinityTerms(pod).some(
          ({ namespaces = [], namespaceSelector }) => namespaces.length > 0 || namespaceSelector,
        );
      case "PriorityClass": {
        const name = pod.spec?.priorityClassName;
        const selector = { matchExpressions: [{ key: scopeName, operator, values }] };
        return matchesLabels(selector, name ? { [scopeName]: name } : {});
      }
      default:
        return false;
    }
  },
  whyUncountable: (names, { spec }) => {
    if (!spec || Object.keys({ ...spec.resources?.requests, ...spec.resources?.limits }).length > 0)
      return undefined;
    const containers = [...spec.containers, ...(spec.initContainers ?? [])];
    const wanted = MANDATORY.filter((name) => names.includes(name)).toSorted();
    const missing = wanted.flatMap((name) => {
      const without = containers.filter(
        ({ resources }) => !(name in usageOf(resources?.requests, resources?.limits)),
      );
      const silent = [...new Set(without.map((one) => one.name))].toSorted();
      return silent.length > 0 ? `${name} for: ${silent.join(",")}` : [];
    });
    return missing.length > 0 ? `must specify ${missing.join("; ")}` : undefined;
  },
  // Updating the deadline can move the pod to quotas with another scope.
  mayGrow: ({ object, before, subresource }) =>
    subresource === "resize" ||
    (subresource === undefined &&
      hasDeadline(object) !== (before !== undefined && hasDeadline(before))),
};

/** Lists the usage under every name that a quota can use for it. */
function usageOf(requests: ResourceList = {}, limits: ResourceList = {}): ResourceList {
  const usage: Record<string, string> = {};
  for (const [name, text] of Object.entries(requests)) {
    if (COMPUTE.includes(name) || isHugePages(name)) usage[name] = text;
    else if (!isExtendedResource(name)) continue;
    usage[`requests.${name}`] = text;
  }
  for (const name of COMPUTE) {
    const text = limits[name];
    if (text !== undefined) usage[`limits.${name}`] = text;
  }
  return usage;
}

/** During a resize, the largest of the desired, the applied and the allocated total (KEP-1287). */
function largestTotal(
  spec: PodSpec,
  status: Pod["status"],
  list: "limits" | "requests",
): ResourceList {
  const { containerStatuses = [], initContainerStatuses = [], conditions = [] } = status ?? {};
  const isInfeasible = conditions.some(
    ({ type, reason }) => type === "PodResizePending" && reason === "Infeasible",
  );
  const totalOf = (read: (found: ContainerStatus) => ResourceList | undefined): ResourceList =>
    podTotals(spec, list, ({ name, resources }) => {
      const found =
        findBy(containerStatuses, "name", name) ?? findBy(initContainerStatuses, "name", name);
      return (found?.resources ? read(found) : resources?.[list]) ?? {};
    });
  return largestOf([
    isInfeasible ? undefined : podTotals(spec, list),
    totalOf((found) => found.resources?.[list]),
    list === "requests" ? totalOf((found) => found.allocatedResources) : undefined,
  ]);
}

/**
 * Whether a deleted pod is overdue: twice its grace period has passed since the deletion request.
 */
function isDeletionOverdue({ metadata }: Pod, nowMs: number): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata;
  if (deletionTimestamp === undefined) return false;
  return nowMs > Date.parse(deletionTimestamp) + Number(deletionGracePeriodSeconds) * 1000;
}

function hasDeadline({ spec }: Pod): boolean {
  return spec?.activeDeadlineSeconds !== undefined;
}

function affinityTerms({ spec }: Pod): PodAffinityTerm[] {
  const { podAffinity, podAntiAffinity } = spec?.affinity ?? {};
  return [podAffinity, podAntiAffinity].flatMap((affinity) => [
    ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      ({ podAffinityTerm }) => podAffinityTerm,
    ),
  ]);
}
