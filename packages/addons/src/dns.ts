/** The add-ons of the DNS server. */
import type { DnsAddOns } from "@sagong/network/dns";
import { NAMES } from "./annotations/index.ts";
import { informerPeers } from "./peers/informer-peers.ts";
import { PeerNames } from "./peers/peer-names.ts";

export const DNS_ADD_ONS: DnsAddOns = {
  needsWholePod: ({ metadata }) => metadata.annotations?.[NAMES] !== undefined,
  openPrivateNames: (zone, pods, directory) => new PeerNames(zone, informerPeers(pods), directory),
};
