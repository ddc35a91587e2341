/**
 * Plans how this node reaches pods on other nodes. Nodes on the same machine share its network.
 * Nodes on the same link get a plain route. All other nodes get a tunnel (VXLAN, RFC 7348), because
 * routers do not know pod addresses. Pure.
 */
import type { Node } from "@sagong/api/gen/core-v1";
import { parseRange, rangeText } from "@sagong/api/meta";

/**
 * Describes how an address is reached: on this machine, over a direct link, or through a router.
 */
export type Reachability = "self" | "link" | "gateway";

export interface PodRoute {
  /** A pod address range of another node. */
  readonly cidr: string;
  /** The other node's address. */
  readonly node: string;
  readonly isTunnelled: boolean;
}

export interface PodNetworkPlan {
  readonly routes: readonly PodRoute[];
  /** Destinations that see the pods' own addresses. All other destinations see the node's address. */
  readonly inside: readonly string[];
}

/**
 * Plans routes to all nodes except `own`. Addresses without a `reach` are skipped until they can be
 * reached.
 */
export function planRoutes(
  own: string,
  nodes: readonly Node[],
  reach: ReadonlyMap<string, Reachability>,
): PodNetworkPlan {
  const routes: PodRoute[] = [];
  const inside = new Set<string>();
  const self = nodes.find(({ metadata }) => metadata.name === own);
  const families = new Set((self ? addressesOf(self) : []).map((one) => one.includes(":")));
  for (const node of nodes) {
    const cidrs = rangesOf(node);
    for (const cidr of cidrs) inside.add(cidr);
    const addresses = addressesOf(node).filter((address) => reach.has(address));
    if (node.metadata.name === own || addresses.some((one) => reach.get(one) === "self")) continue;
    for (const cidr of cidrs) {
      const isV6 = cidr.includes(":");
      // A plain route needs a next hop in its own IP family, and this node needs an address in that
      // family too. A tunnel carries both families.
      const next = addresses.find(
        (one) => one.includes(":") === isV6 && families.has(isV6) && reach.get(one) === "link",
      );
      const end = next ?? addresses[0];
      if (end !== undefined) routes.push({ cidr, node: end, isTunnelled: next === undefined });
    }
    // Behind a router, responses would not find their way back to the pod.
    for (const one of addresses) if (reach.get(one) === "link") inside.add(one);
  }
  return { routes, inside: [...inside].toSorted() };
}

/** The node's internal IP addresses. */
export function addressesOf({ status }: Node): readonly string[] {
  const addresses = status?.addresses ?? [];
  return addresses.filter(({ type }) => type === "InternalIP").map(({ address }) => address);
}

/** The node's pod address ranges, in the same notation as the kernel's. */
export function rangesOf({ spec }: Node): readonly string[] {
  return (spec?.podCIDRs ?? []).flatMap((text) => {
    const range = parseRange(text);
    return range ? rangeText(range) : [];
  });
}
