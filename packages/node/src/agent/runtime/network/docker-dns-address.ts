/**
 * Makes the pod's DNS server answer at 127.0.0.11, like Docker's DNS server. Some nginx and HAProxy
 * configurations hard-code this address. The rules live in the pod's own network namespace and
 * disappear with it.
 */
import { isIPv4 } from "node:net";
import { runTool } from "@sagong/network/nftables";

/** The kernel routes packets from loopback addresses to other interfaces only with this setting. */
const APPLY = 'nft "$1" && echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet';

export async function redirectDockerDns(namespace: string, server: string): Promise<void> {
  if (!isIPv4(server)) return;
  const rules = `table ip sagong_dns {
    chain output {
      type nat hook output priority -100;
      ip daddr 127.0.0.11 meta l4proto { tcp, udp } th dport 53 dnat to ${server};
    }
    chain postrouting {
      type nat hook postrouting priority 100;
      ip saddr 127.0.0.0/8 oifname != "lo" masquerade;
    }
    chain guard {
      type filter hook prerouting priority -300;
      iifname != "lo" ip daddr 127.0.0.0/8 drop;
      iifname != "lo" ip saddr 127.0.0.0/8 drop;
    }
  }`;
  // The guard rule prevents this setting from exposing the pod's loopback ports to its neighbours.
  await runTool("nsenter", [`--net=${namespace}`, "/bin/sh", "-c", APPLY, "sh", rules]);
}
