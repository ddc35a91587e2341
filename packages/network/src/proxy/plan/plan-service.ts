/**
 * Plans the proxy's rules for a service, from the service, its EndpointSlices and the node. Makes
 * the same decisions as kube-proxy (pkg/proxy/serviceport.go, topology.go), but returns them as
 * data. Pure.
 */
import { ALL_PORTS, ON_DEMAND } from "@sagong/api/extensions";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import {
  findInternalAnnotation,
  hasHealthCheck,
  type ServiceSpec,
  sourceRangesOf,
} from "@sagong/api/kinds";
import {
  type IpFamily,
  ipText,
  isPrivateIp,
  parseIp,
  parseRange,
  rangeHolds,
  rangeText,
} from "@sagong/api/meta";
import type { Protocol, ServiceRule } from "../service-rule.ts";
import { candidatesOf, canonicalIp } from "./candidate.ts";
import { endpointsByPolicy, type NodeTopology } from "./traffic-policy.ts";

export interface ProxyNode extends NodeTopology {
  readonly addresses: readonly string[];
}

export interface ServicePlan {
  readonly rules: readonly ServiceRule[];
  /** Health check port for a load balancer that must know which nodes have endpoints. */
  readonly healthCheck: { readonly port: number; readonly localEndpoints: number } | undefined;
}

/** Labels that mark services and slices that this proxy must ignore. */
const NOT_OURS = ["service.kubernetes.io/service-proxy-name", "service.kubernetes.io/headless"];
const NOTHING: ServicePlan = { rules: [], healthCheck: undefined };
const FAMILIES: readonly IpFamily[] = ["IPv4", "IPv6"];
/** Kubernetes' default timeout of session affinity, in case the API server does not set one. */
const AFFINITY_SECONDS = 10_800;

export function planService(
  { metadata, spec = {}, status }: Service,
  slices: readonly EndpointSlice[],
  node: ProxyNode,
): ServicePlan {
  if (spec.type === "ExternalName" || !isHandledByProxy(metadata.labels)) return NOTHING;
  const { namespace = "", name = "" } = metadata;
  const clusterIps = spec.clusterIPs ?? [spec.clusterIP ?? ""];
  const ours = slices.filter((slice) => isHandledByProxy(slice.metadata.labels));
  const isOnDemand = metadata.annotations?.[ON_DEMAND] !== undefined;
  // The endpoint of an on-demand service is a port of the node, whose other ports must stay closed.
  const hasAllPorts = metadata.annotations?.[ALL_PORTS] === "true" && !isOnDemand;
  // Node ports answer at all addresses of a node, including its public ones.
  const isInternal = findInternalAnnotation({ metadata, spec }) !== undefined;
  const rules: ServiceRule[] = [];
  const local = new Map<IpFamily, Set<string>>();
  // Headless services have no cluster IP and therefore no family here.
  const families = FAMILIES.flatMap((family) => {
    const clusterIp = clusterIps.flatMap((ip) => canonicalIp(ip, family) ?? [])[0];
    return clusterIp === undefined ? [] : [{ family, clusterIp }];
  });
  for (const { family, clusterIp } of families) {
    const addresses = addressesOf({ metadata, spec, status }, { family, node, isInternal });
    const ready = new Set<string>();
    local.set(family, ready);
    for (const [index, port] of (spec.ports ?? []).entries()) {
      const protocol = protocolOf(port);
      if (protocol === undefined) continue;
      const identity = { name: port.name ?? "", protocol, family };
      const all = candidatesOf(identity, { slices: ours, nodes: node.nodes });
      for (const { isLocal, isReady, address } of all) if (isLocal && isReady) ready.add(address);
      rules.push({
        service: { namespace, name },
        portName: port.name,
        protocol,
        family,
        isOnlyFamily: families.length === 1,
        port: port.port,
        clusterIp,
        ...addresses,
        nodePort: port.nodePort === 0 || isInternal ? undefined : port.nodePort,
        affinitySeconds: affinityOf(spec),
        isOnDemand,
        ...(hasAllPorts && index === 0 ? { coversAllPorts: true } : {}),
        ...endpointsByPolicy(spec, all, node),
      });
    }
  }
  const port = isInternal ? 0 : (spec.healthCheckNodePort ?? 0);
  const [first] = local.values();
  return {
    rules,
    healthCheck:
      hasHealthCheck(spec) && port > 0 ? { port, localEndpoints: first?.size ?? 0 } : undefined,
  };
}

function isHandledByProxy(labels: Readonly<Record<string, string>> = {}): boolean {
  return NOT_OURS.every((label) => labels[label] === undefined);
}

function protocolOf({ protocol = "TCP" }: ServicePort): Protocol | undefined {
  return protocol === "TCP" || protocol === "UDP" || protocol === "SCTP" ? protocol : undefined;
}

function affinityOf({ sessionAffinity, sessionAffinityConfig }: ServiceSpec): number | undefined {
  if (sessionAffinity !== "ClientIP") return undefined;
  return sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS;
}

function addressesOf(
  service: Service,
  {
    family,
    node,
    isInternal,
  }: { readonly family: IpFamily; readonly node: ProxyNode; readonly isInternal: boolean },
): Pick<ServiceRule, "externalIps" | "loadBalancerIps" | "sourceRanges"> {
  const { spec, status } = service;
  // With `ipMode: Proxy` the load balancer must receive all packets, because it modifies them
  // (KEP-1860).
  const loadBalancerIps = (status?.loadBalancer?.ingress ?? [])
    .filter(({ ipMode = "VIP" }) => ipMode === "VIP")
    .flatMap(({ ip }) => canonicalIp(ip, family) ?? [])
    .filter((ip) => !isInternal || isPrivateIp(ip));
  const ranges = sourceRangesOf(service)
    .flatMap((text) => parseRange(text) ?? [])
    .filter(({ address }) => address.family === family);
  const admitsNode = node.addresses
    .flatMap((ip) => parseIp(ip) ?? [])
    .some((ip) => ranges.some((range) => rangeHolds(range, ip)));
  // The load balancer's address may also belong to this node. The node's own connections then use
  // that address as their source.
  const own = admitsNode ? loadBalancerIps.flatMap((ip) => parseIp(ip) ?? []) : [];
  return {
    externalIps: (spec?.externalIPs ?? []).flatMap((ip) => canonicalIp(ip, family) ?? []),
    loadBalancerIps,
    sourceRanges: [
      ...ranges.map(rangeText),
      ...own.map((ip) => `${ipText(ip)}/${family === "IPv4" ? 32 : 128}`),
    ],
  };
}
