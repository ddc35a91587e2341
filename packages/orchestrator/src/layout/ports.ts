/**
 * Ports of a local cluster's components. `--port-offset` moves all of them, so that several clusters
 * can run on one machine. Pure.
 */
import type { ClusterLayout } from "./layout.ts";

export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;
/** Port on which a member serves metrics to other machines, as with kubeadm. */
export const STORE_METRICS_PORT = 2381;
/** Distance between the ports of two members: 2379, 2479, 2579. */
const MEMBER_STRIDE = 100;
export const API_PORT = 6443;
/**
 * Base port for the API server when there is an offset. With 6443, an offset of 4000 would collide
 * with the ingress port of a cluster that has no offset.
 */
const MOVED_API_PORT = 6442;
const OBJECT_PORT = 6444;
/** Default ports of kube-controller-manager and kube-scheduler. */
const CONTROLLER_MANAGER_PORT = 10257;
const SCHEDULER_PORT = 10259;
const DNS_PORT = 10_053;
/** Default port of CoreDNS' metrics. */
const DNS_METRICS_PORT = 9_153;
export const INGRESS_PORTS = { http: 10_080, https: 10_443 } as const;
/** Default port of kube-proxy's metrics. */
const PROXY_PORT = 10_249;
/** Default port of kube-proxy's health checks. It is also the port of the seventh node. */
const PROXY_HEALTH_PORT = 10_256;
const NODE_PORT = 10250;
/**
 * The eighth node's port. Other components use the ports between the seventh node's port and this
 * one.
 */
const LATER_NODE_PORT = 10260;

/** Ports of the store member with this index. */
export function memberPorts(
  index: number,
  portOffset: number,
): { readonly clientPort: number; readonly peerPort: number } {
  const offset = MEMBER_STRIDE * index + portOffset;
  return { clientPort: CLIENT_PORT + offset, peerPort: PEER_PORT + offset };
}

/**
 * Ports for all single-instance components. If `isSpread` is true, offsets that differ by thousands
 * never collide.
 */
export function componentPorts({
  portOffset,
  isSpread,
}: {
  readonly portOffset: number;
  readonly isSpread: boolean;
}): Pick<
  ClusterLayout,
  | "apiPort"
  | "extraApiPort"
  | "objectPort"
  | "controllerManagerPort"
  | "schedulerPort"
  | "dnsPort"
  | "dnsMetricsPort"
  | "ingressPorts"
  | "proxyPort"
> {
  const isMoved = isSpread && portOffset > 0;
  return {
    apiPort: (isMoved ? MOVED_API_PORT : API_PORT) + portOffset,
    extraApiPort: isMoved ? API_PORT + portOffset : undefined,
    objectPort: OBJECT_PORT + portOffset,
    controllerManagerPort: CONTROLLER_MANAGER_PORT + portOffset,
    schedulerPort: SCHEDULER_PORT + portOffset,
    dnsPort: DNS_PORT + portOffset,
    dnsMetricsPort: DNS_METRICS_PORT + portOffset,
    ingressPorts: {
      http: INGRESS_PORTS.http + portOffset,
      https: INGRESS_PORTS.https + portOffset,
    },
    proxyPort: PROXY_PORT + portOffset,
  };
}

/** Port of the node agent with this index. */
export function nodePort(index: number, portOffset: number): number {
  const before = CONTROLLER_MANAGER_PORT - NODE_PORT;
  return (index < before ? NODE_PORT + index : LATER_NODE_PORT + index - before) + portOffset;
}

/**
 * Port at which load balancers check the service proxy. Undefined without pod networks, because
 * node ports are then closed to other machines, and if a node has this port.
 */
export function proxyHealthPortOf(layout: ClusterLayout): number | undefined {
  if (!layout.isKept || layout.podIps === undefined || layout.proxyMode === "none")
    return undefined;
  const port = layout.proxyPort + PROXY_HEALTH_PORT - PROXY_PORT;
  return layout.nodes.some((node) => node.port === port) ? undefined : port;
}

export interface PortUse {
  readonly port: number;
  /** The component that listens on the port. */
  readonly part: string;
  /** Whether the component also listens on UDP. */
  readonly takesDatagrams?: true;
}

/**
 * Returns every port that the cluster needs to start. The ingress ports and the DNS metrics port
 * are optional, so they are omitted.
 */
export function portsOf(layout: ClusterLayout): PortUse[] {
  const healthPort = proxyHealthPortOf(layout);
  const members = layout.members.flatMap(({ name, clientPort, peerPort }) => [
    { port: clientPort, part: `${name} (clients)` },
    { port: peerPort, part: `${name} (peers)` },
  ]);
  if (layout.isStoreOnly) return members;
  return [
    ...members,
    { port: layout.apiPort, part: "the API server" },
    { port: layout.objectPort, part: "the API server (components)" },
    { port: layout.controllerManagerPort, part: "the controller manager" },
    { port: layout.schedulerPort, part: "the scheduler" },
    { port: layout.dnsPort, part: "DNS", takesDatagrams: true },
    ...(layout.proxyMode === "none" ? [] : [{ port: layout.proxyPort, part: "the proxy" }]),
    ...(healthPort === undefined ? [] : [{ port: healthPort, part: "the proxy (health)" }]),
    ...layout.nodes.map(({ name, port }) => ({ port, part: name })),
  ];
}
