/**
 * Creates the objects through which a workload is reached: Services for clients inside and outside
 * of the cluster, and an Ingress for its hosts. Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import type { Workload, WorkloadPort } from "../workload.js";

type ServicePorts = NonNullable<NonNullable<Service["spec"]>["ports"]>;

/** `isStateful`: the pods need their own DNS names. */
export function servicesOf(workload: Workload, isStateful: boolean): readonly KubeObject[] {
  const { name, ports, runs, isAddressed, otherNames } = workload;
  if (runs === "once") return [];
  const within = ports.filter(({ servicePort }) => servicePort === undefined);
  // Without known ports, a headless Service leads directly to the pods, at any port.
  const inner = ports.length === 0 ? { clusterIP: "None" } : { ports: servicePorts(within) };
  const aliases = otherNames.map((other) => serviceOf(other, name, inner));
  if (ports.length === 0) {
    return isAddressed || isStateful ? [serviceOf(name, name, inner), ...aliases] : [];
  }
  const open = new Set(ports.filter(({ isPublic }) => isPublic).map(({ number }) => number));
  if (open.size === 0) {
    const headless = isStateful ? { clusterIP: "None" } : {};
    return [serviceOf(name, name, { ...headless, ports: servicePorts(ports) }), ...aliases];
  }
  if (ports.every(({ number }) => open.has(number))) {
    return [
      serviceOf(name, name, { type: "LoadBalancer", ports: servicePorts(ports) }),
      ...aliases,
    ];
  }
  const outside = ports.filter(({ number }) => open.has(number));
  return [
    serviceOf(name, name, inner),
    serviceOf(`${name.slice(0, 56)}-public`, name, {
      type: "LoadBalancer",
      ports: servicePorts(outside),
    }),
    ...aliases,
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
  return [...found.values()].map(({ number, protocol, name, servicePort = number }) => ({
    ...(isNamed || name !== undefined ? { name: portName(name, servicePort, protocol) } : {}),
    port: servicePort,
    ...(servicePort === number ? {} : { targetPort: number }),
    ...(protocol === "TCP" ? {} : { protocol }),
  }));
}

function portName(name: string | undefined, port: number, protocol: string): string {
  return name ?? `${protocol.toLowerCase()}-${port}`;
}

export function ingressOf({ name, routes, ports }: Workload): readonly Ingress[] {
  if (routes.length === 0) return [];
  const servicePort = (number: number): number =>
    ports.find((port) => port.number === number)?.servicePort ?? number;
  const hosts = [...new Set(routes.map(({ host }) => host))];
  return [
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name },
      spec: {
        rules: hosts.map((host) => ({
          host,
          http: {
            paths: routes
              .filter((route) => route.host === host)
              .map(({ path, port }) => ({
                path,
                pathType: "Prefix",
                backend: { service: { name, port: { number: servicePort(port) } } },
              })),
          },
        })),
      },
    },
  ];
}
