/** Reads this machine's network interfaces, and chooses MTUs from them. */
import { runTool } from "@sagong/network/nftables";
import { BRIDGE_PREFIX } from "../runtime/network/cni-network.ts";
import { readProc } from "../runtime/proc-files.ts";

/** An entry of `ip -json address`. */
export interface MachineLink {
  readonly ifname: string;
  readonly mtu: number;
  /** The MAC address. */
  readonly address?: string;
  readonly master?: string;
  readonly addr_info: readonly { readonly local: string }[];
}

const ETHERNET_MTU = 1500;
/** The kernel turns IPv6 off on an interface with a smaller MTU (RFC 8200, section 5). */
const IPV6_MTU_MIN = 1280;

export async function listLinks(): Promise<readonly MachineLink[]> {
  return JSON.parse(await runTool("ip", ["-json", "address"])) as readonly MachineLink[];
}

/**
 * Returns the MTU of the link with the node's address. A node on loopback gets that of the default
 * route. Jumbo frames are not used, because they often end at the first router.
 */
export async function findLinkMtu(address: string): Promise<number> {
  const links = (await listLinks()).filter(({ ifname }) => ifname !== "lo");
  const own = links.find((link) => link.addr_info.some(({ local }) => local === address));
  const name = own?.ifname ?? /^default .*?dev (\S+)/m.exec(await runTool("ip", ["route"]))?.[1];
  return Math.min(ETHERNET_MTU, links.find(({ ifname }) => ifname === name)?.mtu ?? Infinity);
}

/** New pods need the MTU of running ones, because a bridge drops larger frames without a notice. */
export async function findMtuOfRunningPods(): Promise<number | undefined> {
  return (await listLinks()).find(({ master }) => master?.startsWith(BRIDGE_PREFIX))?.mtu;
}

/** Returns why a new interface with this MTU cannot have IPv6. Undefined if it can. */
export function whyIpv6Unavailable(mtu: number): string | undefined {
  if (readProc("sys/net/ipv6/conf/default/disable_ipv6").trim() !== "0")
    return "IPv6 is turned off on this machine";
  return mtu < IPV6_MTU_MIN ? `the MTU is ${mtu}, and IPv6 needs ${IPV6_MTU_MIN}` : undefined;
}
