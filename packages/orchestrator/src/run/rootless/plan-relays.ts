/**
 * Decides which ports are forwarded from the machine's localhost into the cluster's network
 * namespace, and which are forwarded out of it. Pure.
 */
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { browserPortOf } from "@sagong/base";
import { type ClusterLayout, HOST } from "../../layout/layout.ts";
import { portsOf } from "../../layout/ports.ts";
import type { RelayRoute } from "./relay.ts";

export interface DesiredRelay extends RelayRoute {
  /**
   * The object that requests the port, for use in messages. If undefined, failures are not
   * reported.
   */
  readonly owner?: string | undefined;
}

/** A socket that waits for clients on the machine. */
export interface Listener {
  readonly protocol: RelayRoute["protocol"];
  readonly address: string;
  readonly port: number;
}

/** Relays for the components' ports. The start has already checked that these ports are free. */
export function componentRelays(layout: ClusterLayout): readonly DesiredRelay[] {
  const { address, dnsPort, dnsMetricsPort, ingressPorts, nodes } = layout;
  const forPods = new Set([dnsPort, dnsMetricsPort, ...nodes.map(({ port }) => port)]);
  const needed = portsOf(layout).map(({ port }) => port);
  const { http, https } = ingressPorts;
  const ports = [...needed, dnsMetricsPort, ...new Set([http, browserPortOf(http), https])];
  return [
    ...ports.map((port) => ({
      ...inboundRelay("TCP", port, forPods.has(port) ? address : HOST),
      isPrivate: layout.members.some(({ clientPort }) => clientPort === port),
    })),
    inboundRelay("UDP", dnsPort, address),
  ];
}

/** Relays for services' node ports and pods' host ports. `address` is the nodes' address. */
export function objectRelays(
  { services, pods }: { readonly services: readonly Service[]; readonly pods: readonly Pod[] },
  address: string,
): readonly DesiredRelay[] {
  const ofServices = services.flatMap(({ metadata, spec }) =>
    (spec?.ports ?? []).map(({ protocol, nodePort }) => ({
      protocol,
      port: nodePort,
      host: address,
      owner: `service/${metadata.name}`,
    })),
  );
  const ofPods = pods
    .filter(({ status }) => status?.phase !== "Succeeded" && status?.phase !== "Failed")
    .flatMap(({ metadata, spec }) =>
      [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])]
        .flatMap(({ ports = [] }) => ports)
        .map(({ protocol, hostPort, hostIP }) => ({
          protocol,
          port: hostPort,
          host: hostIP === HOST || spec?.hostNetwork ? HOST : address,
          owner: `pod/${metadata.name}`,
        })),
    );
  return [...ofServices, ...ofPods].flatMap(({ protocol = "TCP", port, host, owner }) =>
    port && (protocol === "TCP" || protocol === "UDP")
      ? [{ ...inboundRelay(protocol, port, host), owner }]
      : [],
  );
}

const DNS_PORT = 53;
const IPV6_LOOPBACK = "0:0:0:0:0:0:0:1";

/**
 * Relays for servers on the machine's localhost that components need: registries, proxies, webhooks
 * and name servers. `taken` lists the ports that are forwarded in the other direction.
 */
export function machineRelays(
  listeners: readonly Listener[],
  taken: ReadonlySet<number>,
): readonly DesiredRelay[] {
  return listeners
    .filter(({ protocol, port }) => !taken.has(port) && (protocol === "TCP" || port === DNS_PORT))
    .flatMap(({ protocol, address, port }) =>
      loopbackHosts(address).map((host) => ({
        protocol,
        from: { host, port },
        to: { host, port },
      })),
    );
}

/**
 * Relays from the nodes' address to the machine's TCP servers that listen on all addresses. Pods
 * can then reach these servers as they do in a cluster run by root. The relays connect to
 * `machine`, a non-loopback address, because servers often trust clients from localhost.
 */
export function gatewayRelays(
  listeners: readonly Listener[],
  taken: ReadonlySet<number>,
  { node, machine }: { readonly node: string; readonly machine: string | undefined },
): readonly DesiredRelay[] {
  if (machine === undefined) return [];
  const ports = listeners
    .filter(({ protocol, address }) => protocol === "TCP" && ["0.0.0.0", "::"].includes(address))
    .map(({ port }) => port)
    .filter((port) => !taken.has(port));
  return [...new Set(ports)].map((port) => ({
    protocol: "TCP",
    from: { host: node, port },
    to: { host: machine, port },
  }));
}

function loopbackHosts(address: string): readonly string[] {
  if (address === "0.0.0.0") return [HOST];
  if (address === "::") return [HOST, IPV6_LOOPBACK];
  return address.startsWith("127.") || address === IPV6_LOOPBACK ? [address] : [];
}

function inboundRelay(protocol: RelayRoute["protocol"], port: number, host: string): DesiredRelay {
  return { protocol, from: { host: HOST, port }, to: { host, port } };
}
