/** Defaults for services (k8s.io/kubernetes SetDefaults_Service, alloc.go). */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Service, ServicePort } from "../../gen/core-v1.ts";
import { ipFamilyOf } from "../../meta/ip-address.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { hasClusterIp, isExternallyReachable, type ServiceSpec } from "./service-types.ts";

const AFFINITY_SECONDS = 10_800;

export function applyServiceDefaults(service: Service): Service {
  const { spec } = service;
  if (!spec) return service;
  const { sessionAffinityConfig: _config, ...rest } = spec;
  const type = spec.type ?? "ClusterIP";
  const { sessionAffinity = "None", ports } = spec;
  const complete: ServiceSpec = {
    ...rest,
    type,
    sessionAffinity,
    ...(sessionAffinity === "None" ? {} : { sessionAffinityConfig: affinityOf(spec) }),
    ...(ports ? { ports: ports.map(applyPortDefaults) } : {}),
    ...(type === "ExternalName"
      ? {}
      : { internalTrafficPolicy: spec.internalTrafficPolicy ?? "Cluster" }),
    ...(type === "LoadBalancer"
      ? { allocateLoadBalancerNodePorts: spec.allocateLoadBalancerNodePorts ?? true }
      : {}),
  };
  const { externalTrafficPolicy = isExternallyReachable(complete) ? "Cluster" : undefined } = spec;
  return {
    ...(type === "LoadBalancer" ? withIpModes(service) : service),
    spec: externalTrafficPolicy === undefined ? complete : { ...complete, externalTrafficPolicy },
  };
}

/**
 * Sets the default `ipMode` of each external address. In the default mode, nodes deliver the
 * address's traffic themselves.
 */
function withIpModes(service: Service): Service {
  const { ingress } = service.status?.loadBalancer ?? {};
  if (!ingress?.some(({ ip, ipMode }) => ip && ipMode === undefined)) return service;
  const complete = ingress.map((one) => (one.ip ? withDefaults(one, { ipMode: "VIP" }) : one));
  return { ...service, status: { ...service.status, loadBalancer: { ingress: complete } } };
}

function affinityOf({ sessionAffinityConfig: config }: ServiceSpec): typeof config {
  return config?.clientIP?.timeoutSeconds === undefined
    ? { clientIP: { timeoutSeconds: AFFINITY_SECONDS } }
    : config;
}

function applyPortDefaults(port: ServicePort): ServicePort {
  return {
    ...port,
    protocol: port.protocol ?? "TCP",
    targetPort: port.targetPort || port.port,
  };
}

/**
 * Sets a service's IP families. The sources are, in order: the spec, the stored service, the
 * service's addresses, and the cluster. A headless service without a selector gets both families,
 * because its endpoints can be in either family.
 */
export function withFamilies(
  spec: ServiceSpec,
  cluster: readonly string[],
  before?: ServiceSpec,
): ServiceSpec {
  if (!hasClusterIp(spec)) return spec;
  const isOpen = isHeadlessWithoutSelector(spec);
  const ipFamilyPolicy =
    spec.ipFamilyPolicy ?? before?.ipFamilyPolicy ?? (isOpen ? "RequireDualStack" : "SingleStack");
  if (before && isUnchangedPreferDualStack({ ...spec, ipFamilyPolicy }, before))
    return { ...spec, ipFamilyPolicy };
  const held =
    ipFamilyPolicy === "SingleStack" && before ? withoutSecondFamily(spec, before) : spec;
  const known = (held.clusterIPs ?? []).flatMap((ip) => ipFamilyOf(ip) ?? []);
  const named = held.ipFamilies ?? [];
  const said = [...named, ...known.slice(named.length)];
  const given = said.length > 0 ? said : cluster.slice(0, 1);
  const isHalf = ipFamilyPolicy !== "SingleStack" && given.length === 1;
  const other = given[0] === "IPv4" ? "IPv6" : "IPv4";
  const ipFamilies = isHalf && (isOpen || cluster.length > 1) ? [...given, other] : given;
  return { ...held, ipFamilyPolicy, ipFamilies };
}

/**
 * Whether a PreferDualStack service is unchanged. An unchanged service keeps its single family,
 * even if the cluster has gained a second family.
 */
function isUnchangedPreferDualStack(spec: ServiceSpec, before: ServiceSpec): boolean {
  return (
    [spec, before].every(({ ipFamilyPolicy }) => ipFamilyPolicy === "PreferDualStack") &&
    spec.type === before.type &&
    equalTrees(spec.clusterIPs, before.clusterIPs) &&
    equalTrees(spec.ipFamilies, before.ipFamilies)
  );
}

/**
 * Removes the second address and family when the policy changes to SingleStack. Values that the
 * client changes in the same update are kept.
 */
function withoutSecondFamily(spec: ServiceSpec, before: ServiceSpec): ServiceSpec {
  const [{ clusterIPs, ipFamilies }, old] = [spec, before];
  return {
    ...spec,
    ...(equalTrees(clusterIPs, old.clusterIPs) ? { clusterIPs: clusterIPs?.slice(0, 1) } : {}),
    ...(equalTrees(ipFamilies, old.ipFamilies) ? { ipFamilies: ipFamilies?.slice(0, 1) } : {}),
  };
}

/**
 * Whether the service is headless and has no selector. Another program then writes its endpoints.
 */
export function isHeadlessWithoutSelector({ clusterIP, selector = {} }: ServiceSpec): boolean {
  return clusterIP === "None" && Object.keys(selector).length === 0;
}
