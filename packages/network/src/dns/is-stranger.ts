/**
 * Recognizes queries from the internet. A server that forwards them is an open resolver, which
 * attackers use to flood third parties.
 */
import { BlockList, isIPv6 } from "node:net";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { IndexDefinition } from "@sagong/client/informer";

/** Ranges that the internet does not route, among them those that a cluster uses by default. */
const LOCAL_RANGES: readonly string[] = [
  "10.0.0.0/8",
  "100.64.0.0/10",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.0.2.0/24",
  "192.168.0.0/16",
  "198.18.0.0/15",
  "::1/128",
  "fc00::/7",
  "fe80::/10",
];

const LOCAL = new BlockList();
for (const range of LOCAL_RANGES) {
  const [address = "", bits] = range.split("/");
  LOCAL.addSubnet(address, Number(bits), isIPv6(address) ? "ipv6" : "ipv4");
}

/** Indexes pods by the addresses from which their queries can come: their own and their node's. */
export const BY_SENDER_ADDRESS: IndexDefinition<Pod> = {
  keysOf: ({ status }) => [
    ...new Set(
      [...(status?.podIPs ?? []), ...(status?.hostIPs ?? [])]
        .map(({ ip }) => ip)
        .concat(status?.hostIP ?? []),
    ),
  ],
};

/** Whether a sender has a public address that does not belong to the cluster. */
export function isStranger(sender: string, isOfCluster: (address: string) => boolean): boolean {
  // A socket for both families reports IPv4 senders with this prefix. `%` starts a zone.
  const address = sender.replace(/^::ffff:(?=.*\.)|%.*$/g, "");
  return !isOfCluster(address) && !LOCAL.check(address, isIPv6(address) ? "ipv6" : "ipv4");
}
