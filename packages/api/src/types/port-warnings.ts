/** Warnings about ports that several containers of a pod declare. Containers share the pod's address. */
import type { Container, ContainerPort, PodSpec } from "../gen/core-v1.ts";
import { indexIn } from "../list-search.ts";

interface DeclaredPort {
  readonly at: string;
  readonly port: ContainerPort;
}

/** `at` is the path of the spec. */
export function portWarnings(spec: PodSpec, at: string): string[] {
  const ports = (["initContainers", "containers"] as const).flatMap((list) =>
    (spec[list] ?? []).flatMap((one, i) => portsOf(one, `${at}.${list}[${i}]`)),
  );
  return [...duplicateNumberWarnings(ports), ...nameWarnings(ports)];
}

/**
 * Each port is compared with at most this many earlier ports of the same number, which keeps the
 * run time linear.
 */
const MAX_COMPARED_PORTS = 10;

function duplicateNumberWarnings(ports: readonly DeclaredPort[]): string[] {
  const byNumber = new Map<string, DeclaredPort[]>();
  return ports.flatMap((one) => {
    const number = `${one.port.containerPort}/${one.port.protocol ?? "TCP"}`;
    const earlier = byNumber.get(number) ?? [];
    if (earlier.length < MAX_COMPARED_PORTS) byNumber.set(number, [...earlier, one]);
    return [
      ...hostPortWarnings(one),
      ...earlier.flatMap((other) => portOverlapWarnings(one, other)),
    ];
  });
}

function nameWarnings(ports: readonly DeclaredPort[]): string[] {
  const names = ports.map(({ port }) => port.name);
  return ports.flatMap((one) => {
    const { name } = one.port;
    const first = name && ports[indexIn(names, name)];
    return first && first !== one
      ? `${one.at}: duplicate port name ${JSON.stringify(name)} with ${first.at}, services and probes that select ports by name will use ${first.at}`
      : [];
  });
}

function portsOf({ ports = [] }: Container, at: string): readonly DeclaredPort[] {
  return ports.map((port, i) => ({ at: `${at}.ports[${i}]`, port }));
}

function hostPortWarnings({ at, port }: DeclaredPort): string[] {
  const { name = "", hostPort = 0, containerPort, protocol = "TCP", hostIP } = port;
  if (!hostIP || hostPort !== 0) return [];
  return [
    `${at}: hostIP set without hostPort: {Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`,
  ];
}

function portOverlapWarnings({ at, port }: DeclaredPort, earlier: DeclaredPort): string[] {
  const before = earlier.port;
  const [host = 0, hostBefore = 0] = [port.hostPort, before.hostPort];
  const [ip = "", ipBefore = ""] = [port.hostIP, before.hostIP];
  const warn = (what: string): string[] => [`${at}: ${what} port definition with ${earlier.at}`];
  if (host === hostBefore && ip === ipBefore) return warn("duplicate");
  if (host === 0 || hostBefore === 0) return warn("overlapping");
  const isAmbiguous = host === hostBefore && (ip === "") !== (ipBefore === "");
  return isAmbiguous ? warn("dangerously ambiguous") : [];
}
