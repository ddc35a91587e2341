/**
 * Writes the rules of policies in the language of nft. Each line accepts one kind of connection.
 */
import { type IpFamily, type IpRange, rangeText } from "@sagong/api/meta";
import { nftName } from "../../nftables/nft-text.ts";
import type {
  Direction,
  Peer,
  PortMatch,
  PortRange,
  Protocol,
  TrafficRule,
} from "../plan/traffic-rules.ts";

export const FAMILIES = ["IPv4", "IPv6"] as const;
/** Keywords for an address family in nft: its header and the type of its addresses. */
export const FAMILY_WORDS: Readonly<
  Record<IpFamily, { readonly header: string; readonly type: string; readonly digit: string }>
> = {
  IPv4: { header: "ip", type: "ipv4_addr", digit: "4" },
  IPv6: { header: "ip6", type: "ipv6_addr", digit: "6" },
};

/**
 * A condition in a rule. A condition with an address family never matches packets of the other
 * family.
 */
interface Match {
  readonly family?: IpFamily;
  readonly text: string;
}

/** Name of the set with the addresses of the selected pods. */
export function selectionSet(selection: string, family: IpFamily): string {
  return nftName(`pods${FAMILY_WORDS[family].digit}`, selection);
}

/**
 * Name of the set for a named port. Contains the address, protocol and port number of each pod that
 * has a port with this name.
 */
export function namedPortSet(port: string, family: IpFamily): string {
  return nftName(`port${FAMILY_WORDS[family].digit}`, port);
}

export function ruleTexts({ peers, ports }: TrafficRule, direction: Direction): readonly string[] {
  const side = direction === "ingress" ? "saddr" : "daddr";
  const ends: readonly Match[] = peers?.flatMap((peer) => peerMatches(peer, side)) ?? [
    { text: "" },
  ];
  const portConditions: readonly Match[] = ports ? portMatches(ports) : [{ text: "" }];
  return ends.flatMap((end) =>
    portConditions
      .filter(({ family }) => !family || !end.family || family === end.family)
      .map((port) => [end.text, port.text, "accept"].filter((text) => text !== "").join(" ")),
  );
}

function peerMatches(peer: Peer, side: string): readonly Match[] {
  if (peer.kind === "pods")
    return FAMILIES.map((family) => ({
      family,
      text: `${FAMILY_WORDS[family].header} ${side} @${selectionSet(peer.selection.key, family)}`,
    }));
  const { family } = peer.range.address;
  const at = `${FAMILY_WORDS[family].header} ${side}`;
  const isOther = (range: IpRange): string => `${at} != ${rangeText(range)}`;
  return [
    { family, text: [`${at} ${rangeText(peer.range)}`, ...peer.except.map(isOther)].join(" ") },
  ];
}

function portMatches(ports: readonly PortMatch[]): readonly Match[] {
  const ranges = ports.filter((port) => port.kind === "range");
  const protocols = new Set(ranges.map(({ protocol }) => protocol));
  return [
    ...[...protocols].map((protocol) => ({ text: rangesText(protocol, ranges) })),
    ...ports.flatMap((port) => {
      const protocol = `meta l4proto ${port.protocol.toLowerCase()}`;
      if (port.kind === "all") return [{ text: protocol }];
      if (port.kind === "range") return [];
      return FAMILIES.map((family) => {
        const target = `${FAMILY_WORDS[family].header} daddr . meta l4proto . th dport`;
        return { family, text: `${protocol} ${target} @${namedPortSet(port.name, family)}` };
      });
    }),
  ];
}

/** Port ranges of one protocol. Overlapping ranges are merged, because nft refuses them. */
function rangesText(protocol: Protocol, all: readonly PortRange[]): string {
  const merged: { first: number; last: number }[] = [];
  const own = all.filter((range) => range.protocol === protocol);
  for (const { first, last } of own.toSorted((a, b) => a.first - b.first)) {
    const previous = merged.at(-1);
    if (previous && first <= previous.last + 1) previous.last = Math.max(previous.last, last);
    else merged.push({ first, last });
  }
  const texts = merged.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`));
  return `${protocol.toLowerCase()} dport { ${texts.join(", ")} }`;
}
