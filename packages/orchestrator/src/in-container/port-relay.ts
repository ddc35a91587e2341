/** Passes connections from the container's outer address to the cluster's ports at its loopback address. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { BlockList, connect, createServer, type Socket } from "node:net";
import { endianness, networkInterfaces } from "node:os";
import { HOST } from "../layout/layout.ts";
import type { ClusterPort } from "./run-arguments.ts";

export interface ContainerNetwork {
  /** IPv4 addresses of the container with their prefix lengths, such as `172.17.0.2/16`. */
  readonly own: readonly string[];
  /** Content of /proc/net/route. */
  readonly routes: string;
  /** The cluster's --cluster-cidr. */
  readonly podIps: string;
}

/** Resolves with the function that ends all relays and their connections. */
export async function openRelays(
  ports: readonly ClusterPort[],
  isOfUser: (address: string) => boolean,
): Promise<() => void> {
  const sockets = new Set<Socket>();
  const pass = (from: Socket, to: Socket): void => {
    sockets.add(from);
    from.once("close", () => sockets.delete(from));
    from.on("error", () => to.destroy()).pipe(to); // The other side sees the failure as an end.
  };
  const options = { allowHalfOpen: true, noDelay: true };
  const servers = ports.map(({ port, relayPort, isPrivate }) =>
    createServer(options, (outer) => {
      if (isPrivate && !isOfUser(outer.remoteAddress ?? "")) return void outer.destroy();
      const inner = connect({ ...options, host: HOST, port });
      pass(outer, inner);
      pass(inner, outer);
    }).listen({ host: "0.0.0.0", port: relayPort }),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  return () => {
    for (const server of servers) server.close();
    for (const socket of sockets) socket.destroy();
  };
}

/**
 * Returns a filter that rejects pods and the engine's other containers. A connection that the
 * engine forwards comes from its gateway, from the container's own address, or from another
 * network.
 */
export function userAddressFilter({
  own,
  routes,
  podIps,
}: ContainerNetwork): (address: string) => boolean {
  const others = new BlockList();
  const ranges = [...own, ...podIps.split(",")].filter((range) => !range.includes(":"));
  for (const [address = "", prefix] of ranges.map((range) => range.split("/")))
    others.addSubnet(address, Number(prefix));
  const gateways = [...routes.matchAll(/^\S+\t0{8}\t([\dA-F]{8})\t/gm)].map(([, hex = ""]) => {
    const bytes = [...Buffer.from(hex, "hex")];
    return (endianness() === "LE" ? bytes.toReversed() : bytes).join(".");
  });
  const trusted = new Set([...gateways, ...own.map((range) => range.split("/")[0])]);
  return (address) => address !== "" && (trusted.has(address) || !others.check(address));
}

/** Reads the container's network. Call this before the cluster adds interfaces. */
export function readContainerNetwork(podIps: string): ContainerNetwork {
  const own = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .flatMap(({ internal, cidr }) => (internal || cidr === null ? [] : [cidr]));
  return { own, routes: readFileSync("/proc/net/route", "utf8"), podIps };
}
