/**
 * Tells a new pod's neighbours on the bridge that its IP addresses have a new MAC address. Version
 * 1.1 of the bridge plug-in does not (containernetworking/plugins, issue 756). The node and other
 * pods would keep sending to the deleted pod that had these addresses before.
 */
import { runTool } from "@sagong/network/nftables";
import { type CniResult, INTERFACE } from "./cni-plugin.ts";

/** With these settings, the kernel announces a MAC address that is set, even to its old value. */
const ANNOUNCE = `cd /proc/sys/net && echo 1 >ipv4/conf/$1/arp_notify &&
if [ -d ipv6/conf/$1 ]; then echo 1 >ipv6/conf/$1/ndisc_notify; fi &&
exec ip link set "$1" address "$2"`;

/** `result` is that of the bridge plug-in. */
export async function announceAddresses(namespace: string, result: CniResult): Promise<void> {
  const mac = result.interfaces?.find(({ name }) => name === INTERFACE)?.mac;
  if (mac === undefined) return;
  await runTool("nsenter", [`--net=${namespace}`, "/bin/sh", "-c", ANNOUNCE, "sh", INTERFACE, mac]);
}
