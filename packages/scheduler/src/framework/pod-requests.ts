/**
 * Sums up the resources that a pod requests, over all its containers (component-helpers'
 * resource.PodRequests). While a pod is being resized (KEP-1287), the larger of its requested and
 * its current resources counts. Pure.
 */
import { equalTrees } from "@sagong/api/codec";
import type { Container, ContainerStatus, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import type { ResourceList } from "@sagong/api/types";
import { type Amounts, amountsOf, maxAmounts, addAmounts } from "./amounts.ts";

/**
 * The requests assumed for a container without requests, so that such pods are still spread.
 * kube-scheduler uses the same values.
 */
const NON_ZERO: Amounts = { cpu: 100, memory: 200 * 1024 * 1024 };

/**
 * Returns the resources that the pod needs from its node. That is the larger of two amounts: the
 * sum over all containers, and the peak during initialization. A sidecar (an init container that
 * always restarts, KEP-753) runs beside all later containers. Pod-level requests (KEP-2837) replace
 * this result. The overhead is added in both cases.
 */
export function podRequests({ spec, status }: Pod): Amounts {
  const requests = {
    ...largestTotal(spec, status, (amounts) => amounts),
    ...podLevelRequests(spec, status),
  };
  return addAmounts(requests, amountsOf(spec?.overhead));
}

/**
 * The pod's CPU and memory requests for scoring. Like `podRequests`, but containers without a
 * request count with a small default, unless they explicitly request 0.
 */
export function podNonZeroRequests({ spec, status }: Pod): Amounts {
  const requests = {
    ...largestTotal(spec, status, (amounts) => ({ ...NON_ZERO, ...amounts })),
    ...podLevelRequests(spec, status),
  };
  const { cpu = 0, memory = 0 } = addAmounts(requests, amountsOf(spec?.overhead));
  return { cpu, memory };
}

/** Whether the resources that the node reports for the pod differ from the pod's requests. */
export function isBeingResized({ spec, status }: Pod): boolean {
  const { requests } = spec?.resources ?? {};
  const given = status?.resources && [status.allocatedResources, status.resources.requests];
  const isOther = (amounts: ResourceList = {}): boolean =>
    Object.entries(requests ?? {}).some(([name, amount]) => amounts[name] !== amount);
  if (given?.some(isOther)) return true;
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])].some(
    ({ name, allocatedResources, resources }) => {
      if (allocatedResources === undefined) return false;
      const all = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
      const wished = all.find((one) => one.name === name)?.resources?.requests ?? {};
      const has = [allocatedResources, resources?.requests ?? allocatedResources];
      return has.some((amounts) => !equalTrees(amounts, wished));
    },
  );
}

/**
 * The largest of the desired, the allocated and the applied total. If a resize is infeasible, the
 * desired total does not count.
 */
function largestTotal(
  spec: PodSpec | undefined,
  status: Pod["status"],
  complete: (amounts: Amounts) => Amounts,
): Amounts {
  const statuses = [
    ...(status?.containerStatuses ?? []),
    ...(status?.initContainerStatuses ?? []),
  ].filter(({ allocatedResources }) => allocatedResources !== undefined);
  const totalOf = (read?: (found: ContainerStatus) => ResourceList | undefined): Amounts =>
    aggregateRequests(spec, (container) => {
      const found = read && statuses.find(({ name }) => name === container.name);
      return complete(found ? amountsOf(read(found)) : requestsOf(container));
    });
  if (statuses.length === 0) return totalOf();
  const given = maxAmounts(
    totalOf((found) => found.allocatedResources),
    totalOf((found) => found.resources?.requests ?? found.allocatedResources),
  );
  return isInfeasible(status) ? given : maxAmounts(totalOf(), given);
}

/** Whether the node can never fulfil the requested resize. */
function isInfeasible(status: Pod["status"]): boolean {
  const conditions = status?.conditions ?? [];
  return conditions.some(
    ({ type, reason }) => type === "PodResizePending" && reason === "Infeasible",
  );
}

/**
 * Requests of a container. A limit without a request also counts as the request, as in the API's
 * defaults.
 */
function requestsOf({ resources }: Container): Amounts {
  return { ...amountsOf(resources?.limits), ...amountsOf(resources?.requests) };
}

/**
 * Requests of the pod as a whole. A limit of the pod only counts as its request if no container
 * requests that resource.
 */
function podLevelRequests(spec: PodSpec | undefined, status: Pod["status"]): Amounts {
  if (!spec?.resources) return {};
  const asked = aggregateRequests(spec, requestsOf);
  const limits = Object.entries(amountsOf(spec.resources.limits));
  const implied = Object.fromEntries(limits.filter(([name]) => asked[name] === undefined));
  const wished = amountsOf(spec.resources.requests);
  const whole = Object.entries({ ...implied, ...wished, ...requestsDuringResize(wished, status) });
  return Object.fromEntries(whole.filter(([name]) => isPodLevel(name)));
}

/**
 * Pod-level requests during a resize: the larger of the desired and the reported amounts. If the
 * resize is infeasible, only the reported amounts count.
 */
function requestsDuringResize(wished: Amounts, status: Pod["status"]): Amounts {
  if (!status?.resources) return {};
  const { allocatedResources, resources } = status;
  const reported = maxAmounts(amountsOf(allocatedResources), amountsOf(resources.requests));
  const given = Object.fromEntries(
    Object.keys(wished).map((name) => [name, reported[name] ?? 0] as const),
  );
  return isInfeasible(status) ? given : maxAmounts(wished, given);
}

function isPodLevel(name: string): boolean {
  return name === "cpu" || name === "memory" || name.startsWith("hugepages-");
}

function aggregateRequests(
  spec: PodSpec | undefined,
  of: (container: Container) => Amounts,
): Amounts {
  let running: Amounts = {};
  for (const container of spec?.containers ?? []) running = addAmounts(running, of(container));
  let sidecars: Amounts = {};
  let start: Amounts = {};
  for (const container of spec?.initContainers ?? []) {
    const needs = addAmounts(sidecars, of(container));
    start = maxAmounts(start, needs);
    if (container.restartPolicy === "Always") sidecars = needs;
  }
  return maxAmounts(addAmounts(running, sidecars), start);
}
