/**
 * Recognizes queries from the internet. A server that forwards them is an open resolver, which
 * attackers use to flood third parties.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { isPrivateIp } from "@sagong/api/meta";
import type { IndexDefinition } from "@sagong/client/informer";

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
  return !isOfCluster(address) && !isPrivateIp(address);
}
