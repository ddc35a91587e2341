/**
 * Networks of a node, its pods and another machine, for tests:
 *
 *   outside ── 192.0.2.0/24, fd00:2::/64 ── node ── 10.244.1.0/24, fd00:244:1::/64 ── pod a, pod b
 *
 * Alternatively a single node whose pods are processes with loopback addresses.
 */
import { NetworkNamespace } from "@sagong/base/testing";
import { NetworkPeer } from "./network-peer.ts";

export type PodKind = "pods with addresses of their own" | "pods on loopback";

export interface Addresses {
  readonly IPv4: string;
  readonly IPv6: string;
}

export interface Pod {
  readonly name: string;
  readonly peer: NetworkPeer;
  /** Addresses of the pod. Pods on loopback only have an IPv4 address. */
  readonly addresses: Addresses;
}

export const NODE: Addresses = { IPv4: "192.0.2.1", IPv6: "fd00:2::1" };
export const OUTSIDE: Addresses = { IPv4: "192.0.2.2", IPv6: "fd00:2::2" };
export const POD_RANGES: readonly string[] = ["10.244.1.0/24", "fd00:244:1::/64"];

export class ServiceNetwork {
  readonly node: NetworkNamespace;
  readonly nodePeer: NetworkPeer;
  readonly outsidePeer: NetworkPeer;
  readonly pods: readonly [Pod, Pod];
  readonly #close: () => Promise<void>;

  private constructor(
    parts: Pick<ServiceNetwork, "node" | "nodePeer" | "outsidePeer" | "pods">,
    close: () => Promise<void>,
  ) {
    this.node = parts.node;
    this.nodePeer = parts.nodePeer;
    this.outsidePeer = parts.outsidePeer;
    this.pods = parts.pods;
    this.#close = close;
  }

  static async open(kind: PodKind): Promise<ServiceNetwork> {
    const networks: NetworkNamespace[] = [];
    const peers: NetworkPeer[] = [];
    const openNetwork = async (): Promise<NetworkNamespace> => {
      const network = await NetworkNamespace.open();
      networks.push(network);
      return network;
    };
    const openPeer = (network: NetworkNamespace): NetworkPeer => {
      const peer = new NetworkPeer(network);
      peers.push(peer);
      return peer;
    };
    const [node, outside] = await Promise.all([openNetwork(), openNetwork()]);
    const [pods] = await Promise.all([
      kind === "pods on loopback"
        ? loopbackPods(openPeer(node))
        : createBridgedPods(node, openNetwork, openPeer),
      connectOutside(node, outside),
    ]);
    return new ServiceNetwork(
      { node, nodePeer: openPeer(node), outsidePeer: openPeer(outside), pods },
      async () => {
        await Promise.all(peers.map((peer) => peer.close()));
        await Promise.all(networks.map((network) => network.close()));
      },
    );
  }

  close(): Promise<void> {
    return this.#close();
  }
}

async function connectOutside(node: NetworkNamespace, outside: NetworkNamespace): Promise<void> {
  await runShell(node, [
    `ip link add eth0 type veth peer name eth0 netns ${outside.pid}`,
    `ip addr add ${NODE.IPv4}/24 dev eth0`,
    `ip addr add ${NODE.IPv6}/64 dev eth0 nodad`,
    "ip link set eth0 up",
    "sysctl -q -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1",
    `ip route add default via ${OUTSIDE.IPv4}`,
    `ip -6 route add default via ${OUTSIDE.IPv6}`,
  ]);
  await runShell(outside, [
    `ip addr add ${OUTSIDE.IPv4}/24 dev eth0`,
    `ip addr add ${OUTSIDE.IPv6}/64 dev eth0 nodad`,
    "ip link set eth0 up",
    // Routes the load balancer's addresses to the node, as the network of a load balancer does.
    `ip route add 198.51.100.0/24 via ${NODE.IPv4}`,
    `ip -6 route add fd00:51::/64 via ${NODE.IPv6}`,
  ]);
}

function loopbackPods(peer: NetworkPeer): readonly [Pod, Pod] {
  return [
    { name: "a", peer, addresses: { IPv4: "127.64.0.1", IPv6: "::1" } },
    { name: "b", peer, addresses: { IPv4: "127.64.0.2", IPv6: "::1" } },
  ];
}

async function createBridgedPods(
  node: NetworkNamespace,
  openNetwork: () => Promise<NetworkNamespace>,
  openPeer: (network: NetworkNamespace) => NetworkPeer,
): Promise<readonly [Pod, Pod]> {
  await runShell(node, [
    "ip link add pods type bridge",
    "ip addr add 10.244.1.1/24 dev pods",
    "ip addr add fd00:244:1::1/64 dev pods nodad",
    "ip link set pods up",
  ]);
  const make = async (name: string, last: number): Promise<Pod> => {
    const network = await openNetwork();
    const addresses = { IPv4: `10.244.1.${last}`, IPv6: `fd00:244:1::${last}` };
    await runShell(node, [
      `ip link add to-${name} type veth peer name eth0 netns ${network.pid}`,
      `ip link set to-${name} master pods up`,
      `bridge link set dev to-${name} hairpin on`,
    ]);
    await runShell(network, [
      `ip addr add ${addresses.IPv4}/24 dev eth0`,
      `ip addr add ${addresses.IPv6}/64 dev eth0 nodad`,
      "ip link set eth0 up",
      "ip route add default via 10.244.1.1",
      "ip -6 route add default via fd00:244:1::1",
    ]);
    return { name, peer: openPeer(network), addresses };
  };
  return Promise.all([make("a", 2), make("b", 3)]);
}

async function runShell(network: NetworkNamespace, commands: readonly string[]): Promise<void> {
  await network.run("sh", "-ec", commands.join("\n"));
}
