/** Addresses of this machine on which node ports listen (kube-proxy's --nodeport-addresses). */
import { networkInterfaces } from "node:os";
import { parseIp, parseRange, rangeHolds } from "@sagong/api/meta";
import type { NodeNetwork } from "../service-proxy.js";

/** All addresses of the machine, the node's own ones, or those within the given ranges. */
export type NodePortAddresses = "all" | "primary" | readonly string[];

export function hostsOfNodePorts(
  at: NodePortAddresses,
  { addresses }: Pick<NodeNetwork, "addresses">,
): readonly string[] {
  if (at === "primary") return addresses;
  const own = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  // Link-local addresses are excluded, because they only work together with an interface name.
  const all = new Set([
    ...own.filter(({ scopeid = 0 }) => scopeid === 0).map(({ address }) => address),
    ...addresses,
  ]);
  if (at === "all") return [...all];
  const ranges = at.flatMap((text) => parseRange(text) ?? []);
  return [...all].filter((address) => {
    const ip = parseIp(address);
    return ip !== undefined && ranges.some((range) => rangeHolds(range, ip));
  });
}
