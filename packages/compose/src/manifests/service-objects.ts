/**
 * Creates the Services through which clients inside and outside of the cluster reach a workload.
 * Pure.
 */
import type { KubeObject } from "@sagong/api";
import { ALL_PORTS, PLACEHOLDER_PORT } from "@sagong/api/extensions";
import type { Service } from "@sagong/api/gen/core-v1";
import { dnsLabel, ObjectNames } from "../source/object-names.ts";
import type { StableAddress, Workload, WorkloadNetwork, WorkloadPort } from "../workload.ts";
import { SITE_PORT_NAME, SITE_SERVICE_PORT, sitePortOf } from "./site-port.ts";

type ServicePorts = NonNullable<NonNullable<Service["spec"]>["ports"]>;

/**
 * Limits the ports that a headless Service lists, where they are only informative. A Service with
 * more published ports than this gets no node ports, because a cluster has fewer than 3,000.
 */
const LISTED_PORTS_MAX = 100;

/** `isStateful`: the pods need their own DNS names. */
export function servicesOf(workload: Workload, isStateful: boolean): readonly KubeObject[] {
  const { network } = workload;
  if (!network) return marathonServices(workload, isStateful);
  const site = sitePortOf(workload) === undefined ? [] : [siteService(workload.name, network)];
  return [...composeServices(workload, network), ...site];
}

/** The workload's own Service keeps plain numbers, so that it also leads to pods without the name. */
function siteService(app: string, { publicName, stableAddress }: WorkloadNetwork): Service {
  return serviceOf(publicName, app, {
    ...(stableAddress?.includesUnready ? { publishNotReadyAddresses: true } : {}),
    ports: [{ port: SITE_SERVICE_PORT, targetPort: SITE_PORT_NAME }],
  });
}

/** Names and published ports reach the containers even if they are unhealthy, as in Docker. */
function composeServices(
  { name, ports, routes }: Workload,
  { publicName, reach, isJoined, stableAddress }: WorkloadNetwork,
): readonly Service[] {
  if (reach === "nothing" || isJoined) return [];
  const isRouted = ({ number }: WorkloadPort): boolean =>
    routes.some(({ port }) => port === number);
  const inner = ports
    .filter(({ servicePort }) => servicePort === undefined)
    .filter((port, at) => at < LISTED_PORTS_MAX || isRouted(port));
  if (stableAddress) return [stableService(name, inner, stableAddress)];
  const outer = ports
    .filter(({ isPublic, published }) => isPublic && published)
    .map((port) => ({ ...port, servicePort: port.published?.number }));
  const headless = serviceOf(name, name, {
    clusterIP: "None",
    publishNotReadyAddresses: true,
    ...(inner.length > 0 ? { ports: servicePorts(inner) } : {}),
  });
  if (outer.length === 0) return [headless];
  const published = serviceOf(publicName, name, {
    type: "LoadBalancer",
    publishNotReadyAddresses: true,
    ...(outer.length > LISTED_PORTS_MAX ? { allocateLoadBalancerNodePorts: false } : {}),
    ports: servicePorts(outer),
  });
  return [headless, published];
}

const PLACEHOLDER: WorkloadPort = { ...PLACEHOLDER_PORT, protocol: "TCP", isPublic: false };

function stableService(
  name: string,
  listed: readonly WorkloadPort[],
  { calledPorts, prefersSameNode, includesUnready }: StableAddress,
): Service {
  const called = calledPorts.map((number): WorkloadPort => ({
    number,
    protocol: "TCP",
    isPublic: false,
  }));
  const ports = [...called, ...listed];
  const service = serviceOf(name, name, {
    ...(prefersSameNode ? { trafficDistribution: "PreferSameNode" } : {}),
    ...(includesUnready ? { publishNotReadyAddresses: true } : {}),
    ports: servicePorts(ports.length > 0 ? ports : [PLACEHOLDER]),
  });
  return { ...service, metadata: { name, annotations: { [ALL_PORTS]: "true" } } };
}

function marathonServices(workload: Workload, isStateful: boolean): readonly Service[] {
  const { name, ports, isAddressed } = workload;
  if (ports.length === 0) {
    // Without known ports, a headless Service leads directly to the pods, at any port.
    return isAddressed || isStateful ? [serviceOf(name, name, { clusterIP: "None" })] : [];
  }
  const open = new Set(ports.filter(({ isPublic }) => isPublic).map(({ number }) => number));
  if (open.size === 0) {
    const headless = isStateful ? { clusterIP: "None" } : {};
    return [serviceOf(name, name, { ...headless, ports: servicePorts(ports) })];
  }
  if (ports.every(({ number }) => open.has(number)))
    return [serviceOf(name, name, { type: "LoadBalancer", ports: servicePorts(ports) })];
  const within = ports.filter(({ servicePort }) => servicePort === undefined);
  const outside = ports.filter(({ number }) => open.has(number));
  return [
    serviceOf(name, name, { ports: servicePorts(within) }),
    serviceOf(`${name.slice(0, 56)}-public`, name, {
      type: "LoadBalancer",
      ports: servicePorts(outside),
    }),
  ];
}

function serviceOf(
  name: string,
  app: string,
  { ports, ...rest }: NonNullable<Service["spec"]>,
): Service {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { ...rest, selector: { app }, ...(ports ? { ports } : {}) },
  };
}

function servicePorts(ports: readonly WorkloadPort[]): ServicePorts {
  const found = new Map(
    ports.map((port) => [`${port.servicePort ?? port.number}/${port.protocol}`, port]),
  );
  const isNamed = found.size > 1;
  const names = new ObjectNames();
  return [...found.values()].map(({ number, protocol, name, servicePort = number }) => ({
    ...(isNamed || name !== undefined
      ? { name: names.take(portName(name, servicePort, protocol), `${servicePort}/${protocol}`) }
      : {}),
    port: servicePort,
    ...(servicePort === number ? {} : { targetPort: number }),
    ...(protocol === "TCP" ? {} : { protocol }),
  }));
}

function portName(name: string | undefined, port: number, protocol: string): string {
  const usual = `${protocol.toLowerCase()}-${port}`;
  return name === undefined ? usual : dnsLabel(name, usual);
}
