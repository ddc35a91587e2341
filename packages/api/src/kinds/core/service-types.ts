/** The fields and ports that depend on a service's type. */
import type { Service } from "../../gen/core-v1.ts";

export type ServiceSpec = NonNullable<Service["spec"]>;

/**
 * Whether the service has a cluster IP, which may be `None`. Only ExternalName services have no
 * cluster IP at all.
 */
export function hasClusterIp({ type }: ServiceSpec): boolean {
  return type !== "ExternalName";
}

export function hasNodePorts({ type }: ServiceSpec): boolean {
  return type === "NodePort" || type === "LoadBalancer";
}

/** Whether node ports are allocated. A load balancer can disable that. */
export function allocatesNodePorts(spec: ServiceSpec): boolean {
  return hasNodePorts(spec) && spec.allocateLoadBalancerNodePorts !== false;
}

/** Whether the service receives traffic from outside of the cluster. */
export function isExternallyReachable(spec: ServiceSpec): boolean {
  const { type = "ClusterIP", externalIPs = [] } = spec;
  return hasNodePorts(spec) || (type === "ClusterIP" && externalIPs.length > 0);
}

/**
 * Whether nodes need a health check port. Load balancers use that port to ask whether a node has
 * endpoints.
 */
export function hasHealthCheck({ type, externalTrafficPolicy }: ServiceSpec): boolean {
  return type === "LoadBalancer" && externalTrafficPolicy === "Local";
}

export const SOURCE_RANGES_ANNOTATION = "service.beta.kubernetes.io/load-balancer-source-ranges";

/** The clients that a load balancer admits: those of the field, or else of the older annotation. */
export function sourceRangesOf({ metadata, spec }: Service): readonly string[] {
  const { loadBalancerSourceRanges: ranges = [] } = spec ?? {};
  const annotated = metadata.annotations?.[SOURCE_RANGES_ANNOTATION]?.trim();
  return (ranges.length === 0 && annotated ? annotated.split(",") : ranges).map((range) =>
    range.trim(),
  );
}

/** Returns the key of the annotation that makes the built-in load balancer of a service internal. */
export function findInternalAnnotation({ metadata, spec }: Service): string | undefined {
  if (spec?.type !== "LoadBalancer" || spec.loadBalancerClass !== undefined) return undefined;
  return Object.entries(metadata.annotations ?? {}).find(isInternalAnnotation)?.[0];
}

/** Whether a cloud would keep the load balancer off the internet. Each cloud has its own keys. */
export function isInternalAnnotation([key, value]: readonly [string, unknown]): boolean {
  if (!/load-?balancer/.test(key)) return false;
  return /internal|private$|disable-public/.test(key)
    ? !/^(?:false)?$/i.test(String(value))
    : !key.endsWith("name") && /^(?:internal|intranet|private)$/i.test(String(value));
}
