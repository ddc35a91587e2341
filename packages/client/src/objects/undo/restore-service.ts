/** Restores a service with its former addresses and node ports, except those that other services use now. */
import { SERVICES } from "@sagong/api";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import type { CurrentObjects } from "./current-objects.ts";
import type { RestoredObject } from "./restored-object.ts";

export async function restoreService(
  then: Service,
  present: CurrentObjects,
): Promise<RestoredObject<Service>> {
  const { clusterIP, clusterIPs = clusterIP ? [clusterIP] : [], ...spec } = then.spec ?? {};
  const others = (await present.list(SERVICES)).filter(
    ({ metadata }) =>
      metadata.name !== then.metadata.name || metadata.namespace !== then.metadata.namespace,
  );
  const ownerOf = (address: string): Service | undefined =>
    others.find(({ spec: other }) => addressesOf(other).includes(address));
  const taken = clusterIPs.filter((address) => address !== "None" && ownerOf(address));
  const addresses = taken.length > 0 ? {} : { clusterIP, clusterIPs };
  const lostPorts = (spec.ports ?? []).filter((port) => isTaken(port, others));
  const ports = spec.ports?.map((port) =>
    lostPorts.includes(port) ? withoutNodePort(port) : port,
  );
  const { healthCheckNodePort, ...rest } = spec;
  const isCheckTaken = others.some(
    ({ spec: other }) => healthCheckNodePort && nodePortsOf(other).includes(healthCheckNodePort),
  );
  const check = isCheckTaken || !healthCheckNodePort ? {} : { healthCheckNodePort };
  const notes = [
    ...taken.map((address) => `another service has its address ${address}: it gets a new one`),
    ...lostPorts.map(
      ({ nodePort }) => `another service has its node port ${nodePort}: it gets a new one`,
    ),
  ];
  return { object: { ...then, spec: { ...rest, ...check, ...addresses, ports } }, notes };
}

function addressesOf({ clusterIP, clusterIPs }: Service["spec"] = {}): readonly string[] {
  return clusterIPs ?? (clusterIP ? [clusterIP] : []);
}

function nodePortsOf({ ports = [], healthCheckNodePort }: Service["spec"] = {}): readonly number[] {
  return [...ports.map(({ nodePort }) => nodePort), healthCheckNodePort].filter(
    (port) => port !== undefined,
  );
}

/** The same node port can be used for TCP and UDP. */
function isTaken({ nodePort, protocol }: ServicePort, others: readonly Service[]): boolean {
  if (!nodePort) return false;
  return others.some(({ spec }) =>
    spec?.ports?.some((port) => port.nodePort === nodePort && port.protocol === protocol),
  );
}

function withoutNodePort({ nodePort: _port, ...port }: ServicePort): ServicePort {
  return port;
}
