/** Lists the ports on which a pod itself must answer, because clients may connect to them. Pure. */
import type { Container, Pod, Service } from "@sagong/api/gen/core-v1";
import { portsOf } from "@sagong/api/types";
import { isSidecar } from "../pod-observation.ts";
import { findPort } from "../port-number.ts";

export interface WatchedPort {
  readonly port: number;
  readonly protocol: "TCP" | "UDP";
  /**
   * The container that declares or probes the port. Defaults to the first container if only a
   * service names the port.
   */
  readonly container: string;
  /**
   * Whether the pod requests this port as a host port. If so, the pod may listen on all addresses.
   */
  readonly isHostPort: boolean;
}

/** Returns the declared ports, the ports of probes, and the target ports of services that select the pod. */
export function watchedPorts(pod: Pod, services: readonly Service[]): readonly WatchedPort[] {
  const { containers = [], initContainers = [], hostNetwork = false } = pod.spec ?? {};
  const lasting = [...containers, ...initContainers.filter((one) => isSidecar(pod, one))];
  const watched = new Map<string, WatchedPort>();
  const add = (port: Omit<WatchedPort, "protocol">, protocol: string): void => {
    // The system does not list ports of other protocols.
    if (protocol !== "TCP" && protocol !== "UDP") return;
    const key = `${port.port}/${protocol}`;
    if (!watched.has(key)) watched.set(key, { ...port, protocol });
  };
  for (const container of lasting) {
    const { name, ports = [] } = container;
    for (const { containerPort: port, hostPort, protocol = "TCP" } of ports) {
      add({ port, container: name, isHostPort: hostNetwork || hostPort === port }, protocol);
    }
    for (const port of probedPorts(container)) {
      add({ port, container: name, isHostPort: hostNetwork }, "TCP");
    }
  }
  const [first] = containers;
  for (const service of services) {
    if (!first || !serviceSelectsPod(service, pod)) continue;
    for (const { port = 0, protocol = "TCP" } of portsOf(service, pod) ?? []) {
      add({ port, container: first.name, isHostPort: hostNetwork }, protocol);
    }
  }
  return [...watched.values()];
}

function probedPorts(container: Container): number[] {
  const { startupProbe, readinessProbe, livenessProbe } = container;
  return [startupProbe, readinessProbe, livenessProbe].flatMap((probe) => {
    const action = probe?.httpGet ?? probe?.tcpSocket;
    const port = action?.host ? undefined : (action?.port ?? probe?.grpc?.port);
    return port === undefined ? [] : (findPort(port, container) ?? []);
  });
}

function serviceSelectsPod({ metadata, spec }: Service, pod: Pod): boolean {
  const selector = Object.entries(spec?.selector ?? {});
  return (
    metadata.namespace === pod.metadata.namespace &&
    selector.length > 0 &&
    selector.every(([key, value]) => pod.metadata.labels?.[key] === value)
  );
}
