import type { Service } from "../gen/core-v1.ts";
import type { QuotaCounter } from "./counter.ts";

const NAMES = ["count/services", "services", "services.loadbalancers", "services.nodeports"];

export const SERVICE_COUNTER: QuotaCounter<Service> = {
  counts: (name) => NAMES.includes(name),
  usageOf: ({ spec }) => ({
    "count/services": "1",
    services: "1",
    "services.loadbalancers": spec?.type === "LoadBalancer" ? "1" : "0",
    "services.nodeports": String(countNodePorts(spec)),
  }),
  isInScope: () => false,
  // The type can change.
  mayGrow: ({ subresource }) => subresource === undefined,
};

/** The number of node ports that the service will get. They are allocated after the quota check. */
function countNodePorts({
  type,
  ports = [],
  allocateLoadBalancerNodePorts,
}: Service["spec"] = {}): number {
  if (type !== "NodePort" && type !== "LoadBalancer") return 0;
  const isGiven = type === "NodePort" || allocateLoadBalancerNodePorts !== false;
  return isGiven ? ports.length : ports.filter(({ nodePort }) => nodePort).length;
}
