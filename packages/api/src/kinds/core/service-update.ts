/**
 * Keeps a service's allocated addresses and ports if the replacing manifest omits them. Removes
 * fields that the new service type does not support. If the client changed such a field, the field
 * stays and validation refuses the write (k8s.io/kubernetes pkg/registry/core/service).
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Service, ServicePort } from "../../gen/core-v1.ts";
import { findBy } from "../../list-search.ts";
import { withFamilies } from "./service-defaults.ts";
import {
  hasClusterIp,
  hasHealthCheck,
  hasNodePorts,
  isExternallyReachable,
  type ServiceSpec,
} from "./service-types.ts";

export function prepareServiceUpdate(
  now: Service,
  before: Service,
  families: readonly string[],
): Service {
  const old = before.spec ?? {};
  const held = preserveNodePorts(preserveClusterIps(now.spec ?? {}, old), old);
  const spec = withFamilies(dropOldTypeFields(held, old), families, old);
  const status = spec.type === "LoadBalancer" ? before.status : { loadBalancer: {} };
  return { ...now, spec, status };
}

function preserveClusterIps(spec: ServiceSpec, old: ServiceSpec): ServiceSpec {
  const isHeld = hasClusterIp(spec) && hasClusterIp(old);
  const clusterIP = spec.clusterIP || (isHeld ? old.clusterIP : undefined);
  const clusterIPs = spec.clusterIPs ?? (isHeld ? old.clusterIPs : undefined);
  // Old clients know and change only `clusterIP`.
  const isOldClient = clusterIP !== old.clusterIP && equalTrees(clusterIPs, old.clusterIPs);
  return { ...spec, clusterIP, clusterIPs: isOldClient && clusterIP ? [clusterIP] : clusterIPs };
}

/** Keeps the node ports. Ports are matched by name, because their numbers may change. */
function preserveNodePorts(spec: ServiceSpec, old: ServiceSpec): ServiceSpec {
  const healthCheckNodePort = spec.healthCheckNodePort ?? old.healthCheckNodePort;
  const checked =
    hasHealthCheck(spec) && hasHealthCheck(old) ? { ...spec, healthCheckNodePort } : spec;
  if (!hasNodePorts(spec) || !hasNodePorts(old)) return checked;
  const used = new Set(nodePortsOf(spec));
  const ports = spec.ports?.map((port) => {
    const known = findBy(old.ports, "name", port.name)?.nodePort;
    return port.nodePort || !known || used.has(known) ? port : { ...port, nodePort: known };
  });
  return { ...checked, ports };
}

function nodePortsOf({ ports = [] }: ServiceSpec): number[] {
  return ports.flatMap(({ nodePort }) => nodePort || []);
}

type Field = keyof ServiceSpec;

/** Fields that have a meaning only for some service types. */
const BY_TYPE: readonly {
  readonly fields: readonly Field[];
  readonly isFor: (spec: ServiceSpec) => boolean;
}[] = [
  { fields: ["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"], isFor: hasClusterIp },
  { fields: ["externalTrafficPolicy"], isFor: isExternallyReachable },
  { fields: ["healthCheckNodePort"], isFor: hasHealthCheck },
  {
    fields: ["allocateLoadBalancerNodePorts", "loadBalancerClass"],
    isFor: ({ type }) => type === "LoadBalancer",
  },
];

function dropOldTypeFields(spec: ServiceSpec, old: ServiceSpec): ServiceSpec {
  const left = BY_TYPE.filter(({ isFor }) => isFor(old) && !isFor(spec))
    .flatMap(({ fields }) => fields)
    .filter((field) => equalTrees(spec[field], old[field]));
  const kept = Object.fromEntries(
    Object.entries(spec).filter(([field]) => !left.includes(field as Field)), // The keys of `spec`.
  ) as ServiceSpec;
  const known = new Set(nodePortsOf(old));
  const isLeft = hasNodePorts(old) && !hasNodePorts(spec);
  if (!isLeft || !nodePortsOf(spec).every((port) => known.has(port))) return kept;
  return { ...kept, ports: kept.ports?.map(withoutNodePort) };
}

function withoutNodePort({ nodePort: _nodePort, ...port }: ServicePort): ServicePort {
  return port;
}
