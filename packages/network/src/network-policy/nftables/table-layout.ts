/**
 * Layout of the nftables table:
 *
 *   chain egress    accept known connections ─▶ held-egress4: source ─▶ chain of its policies ─▶ drop
 *   chain ingress   the same with the destination
 *
 * Both chains are in the forward hook. At that point the address of a service is already replaced by the
 * pod's, but the sender's address is not replaced yet. Packets between a pod and its own node never pass
 * this hook. "Accept" only ends one of the two chains, so a connection between two pods must pass both.
 */
import type { IpFamily } from "@sagong/api/meta";
import { nftName } from "../../nftables/nft-text.ts";
import { type Direction, DIRECTIONS, type PolicyRules } from "../plan/traffic-rules.ts";
import { FAMILIES, FAMILY_WORDS, namedPortSet, selectionSet } from "./rule-text.ts";

/** Name of the map from each address to the chain that checks all of its policies. */
export function isolationMap(direction: Direction, family: IpFamily): string {
  return `held-${direction}${FAMILY_WORDS[family].digit}`;
}

/** Name of the set with pairs of equal addresses. A service can lead a pod back to itself. */
export function hairpinSetName(family: IpFamily): string {
  return `self${FAMILY_WORDS[family].digit}`;
}

/** Name of the chain with the connections that one policy allows. */
export function policyChain(direction: Direction, policy: string): string {
  return nftName(direction, policy);
}

/**
 * Name of the chain that checks several policies, and drops connections that none of them allows.
 */
export function isolationChain(direction: Direction, policies: readonly string[]): string {
  return nftName(`held-${direction}`, policies.join("+"));
}

/** Commands that create an empty table. An existing table with this name is replaced. */
export function emptyTableCommands(table: string): readonly string[] {
  return [
    `add table inet ${table}`,
    `delete table inet ${table}`,
    `add table inet ${table}`,
    ...FAMILIES.flatMap((family) => {
      const { type } = FAMILY_WORDS[family];
      return [
        `add set inet ${table} ${hairpinSetName(family)} { type ${type} . ${type}; }`,
        ...DIRECTIONS.map(
          (direction) =>
            `add map inet ${table} ${isolationMap(direction, family)} { type ${type} : verdict; }`,
        ),
      ];
    }),
    ...(["egress", "ingress"] as const).flatMap((direction, i) => [
      `add chain inet ${table} ${direction} { type filter hook forward priority ${i}; policy accept; }`,
      ...directionRules(direction).map((rule) => `add rule inet ${table} ${direction} ${rule}`),
    ]),
  ];
}

/** Packets that IPv6 needs to find neighbours on a bridge (RFC 4861, RFC 3810). */
const NEIGHBOUR_DISCOVERY = `icmpv6 type { ${[
  "nd-router-solicit",
  "nd-router-advert",
  "nd-neighbor-solicit",
  "nd-neighbor-advert",
  "nd-redirect",
  "mld-listener-query",
  "mld-listener-report",
  "mld-listener-done",
  "mld2-listener-report",
].join(", ")} }`;

function directionRules(direction: Direction): readonly string[] {
  const side = direction === "ingress" ? "daddr" : "saddr";
  return [
    "ct state established,related accept",
    `${NEIGHBOUR_DISCOVERY} accept`,
    ...FAMILIES.flatMap((family) => {
      const { header } = FAMILY_WORDS[family];
      return [
        `${header} saddr . ${header} daddr @${hairpinSetName(family)} accept`,
        `${header} ${side} vmap @${isolationMap(direction, family)}`,
      ];
    }),
  ];
}

/**
 * A set that rules read. Sets are looked up by purpose, because their names are expensive to
 * calculate.
 */
export interface LookupSet {
  readonly purpose: string;
  readonly name: string;
  readonly type: string;
}

export function selectionSetKey(selection: string, family: IpFamily): string {
  return `${family} of pods ${selection}`;
}

export function namedPortSetKey(port: string, family: IpFamily): string {
  return `${family} of port ${port}`;
}

export function setsOf({ ingress = [], egress = [] }: PolicyRules): readonly LookupSet[] {
  return [...ingress, ...egress].flatMap(({ peers = [], ports = [] }) =>
    FAMILIES.flatMap((family) => {
      const { type } = FAMILY_WORDS[family];
      const selections = peers.flatMap((peer) => (peer.kind === "pods" ? peer.selection.key : []));
      const names = ports.flatMap((port) => (port.kind === "name" ? port.name : []));
      return [
        ...selections.map((key) => ({
          purpose: selectionSetKey(key, family),
          name: selectionSet(key, family),
          type,
        })),
        ...names.map((name) => ({
          purpose: namedPortSetKey(name, family),
          name: namedPortSet(name, family),
          type: `${type} . inet_proto . inet_service`,
        })),
      ];
    }),
  );
}
