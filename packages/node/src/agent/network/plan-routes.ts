/**
 * Plans how this node reaches pods on other nodes. Nodes on the same machine share its network.
 * Both nodes of a pair make the same choice, also if one has an earlier version:
 *
 * 1. WireGuard, if both have a key.
 * 2. VXLAN (RFC 7348), if both ask for it or a router is between them.
 * 3. A plain route.
 *
 * Pure.
 */
import { NODE_TUNNEL, WIREGUARD_KEY } from "@sagong/api/extensions";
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
  /** Whether the route uses VXLAN. */
  readonly isTunnelled: boolean;
  /** The other node's key, if the route uses WireGuard. */
  readonly publicKey?: string | undefined;
  /**
   * The other node's addresses in the family of `cidr`, which pods reach through the tunnel too.
   * This field is set if the nodes have agreed on the tunnel.
   */
  readonly hosts?: readonly string[];
  /** This node's address in that family. This field and the next are set for all tunnels. */
  readonly source?: string | undefined;
  /** This node's pod range in that family. */
  readonly ownCidr?: string | undefined;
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
  { encrypt = false }: { readonly encrypt?: boolean | undefined } = {},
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
    const publicKey = encrypt ? wireguardKeyOf(node) : undefined;
    if (self && (publicKey !== undefined || agreeOnVxlan(self, node))) {
      routes.push(...planTunnel(self, node, { reach, publicKey }));
      for (const one of addresses) inside.add(one);
      continue;
    }
    for (const cidr of cidrs) {
      const isV6 = cidr.includes(":");
      // A plain route needs a next hop in its own IP family, and this node needs an address in that
      // family too. A tunnel carries both families.
      const next = addresses.find(
        (one) => one.includes(":") === isV6 && families.has(isV6) && reach.get(one) === "link",
      );
      const end = next ?? addresses[0];
      if (end === undefined) continue;
      const isTunnelled = next === undefined;
      const ownEnd = isTunnelled && self ? planOwnEnd(self, cidr, reach) : {};
      routes.push({ cidr, node: end, isTunnelled, ...ownEnd });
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

export function wireguardKeyOf({ metadata }: Node): string | undefined {
  return metadata.annotations?.[WIREGUARD_KEY];
}

export function wantsVxlan({ metadata }: Node): boolean {
  return metadata.annotations?.[NODE_TUNNEL] === "always";
}

/** A VXLAN device works in one IP family: that of its node's first address. */
function agreeOnVxlan(...pair: readonly [Node, Node]): boolean {
  const [one, other] = pair.map((node) => addressesOf(node)[0]?.includes(":"));
  return pair.every(wantsVxlan) && one === other;
}

function planTunnel(
  self: Node,
  other: Node,
  {
    reach,
    publicKey,
  }: Pick<PodRoute, "publicKey"> & { readonly reach: ReadonlyMap<string, Reachability> },
): readonly PodRoute[] {
  const addresses = addressesOf(other).filter((address) => reach.has(address));
  const [node] = addresses;
  if (node === undefined) return [];
  return rangesOf(other).map((cidr) => ({
    cidr,
    node,
    isTunnelled: publicKey === undefined,
    publicKey,
    hosts: addresses.filter((one) => haveSameFamily(one, cidr)),
    ...planOwnEnd(self, cidr, reach),
  }));
}

/** A tunnel needs an address. Otherwise even the loose check of sources drops the other node's own packets. */
function planOwnEnd(
  self: Node,
  cidr: string,
  reach: ReadonlyMap<string, Reachability>,
): Pick<PodRoute, "source" | "ownCidr"> {
  return {
    source: addressesOf(self).find((one) => haveSameFamily(one, cidr) && reach.get(one) === "self"),
    ownCidr: rangesOf(self).find((one) => haveSameFamily(one, cidr)),
  };
}

function haveSameFamily(one: string, other: string): boolean {
  return one.includes(":") === other.includes(":");
}
