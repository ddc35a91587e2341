/** Ports of the node that a pod's containers use. Pure. */
import type { Container, Pod } from "@sagong/api/gen/core-v1";

export interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

const ANY_ADDRESS = "0.0.0.0";

/**
 * Returns a pod's host ports. Among init containers only sidecars count, because the other init
 * containers have ended when the pod runs.
 */
export function hostPortsOf({ spec }: Pod): readonly HostPort[] {
  const sidecars = (spec?.initContainers ?? []).filter((one) => one.restartPolicy === "Always");
  return [...(spec?.containers ?? []), ...sidecars].flatMap(portsOf);
}

function portsOf({ ports = [] }: Container): readonly HostPort[] {
  return ports.flatMap(({ hostPort = 0, hostIP, protocol }) =>
    hostPort > 0
      ? [{ ip: hostIP || ANY_ADDRESS, protocol: protocol || "TCP", port: hostPort }]
      : [],
  );
}

/** Whether two host ports have the same number and protocol, and overlapping addresses. */
export function portsConflict(a: HostPort, b: HostPort): boolean {
  if (a.port !== b.port || a.protocol !== b.protocol) return false;
  return a.ip === b.ip || a.ip === ANY_ADDRESS || b.ip === ANY_ADDRESS;
}
