/** Addresses of this machine on which node ports listen (kube-proxy's --nodeport-addresses). */
import { networkInterfaces } from "node:os";
import type { NodeNetwork } from "../service-proxy.ts";
import { isInRanges } from "./listen-places.ts";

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
  return [...all].filter((address) => at === "all" || isInRanges(address, at));
}
