/**
 * Plans the rules that let pod traffic through a firewall whose policy is DROP, such as Docker's or
 * ufw's. The rules must be in the firewall's own chains, because another table cannot accept a
 * packet that one chain drops. The rules are appended, so the administrator's rules come first.
 * Pure.
 */
import { BRIDGE_PREFIX } from "../runtime/network/cni-network.ts";
export const CHAINS = ["FORWARD", "INPUT"] as const;
export type Chain = (typeof CHAINS)[number];

/**
 * `node`: no pods run on other machines. `cluster`: some pods run on other machines. `none`: all
 * rules are removed.
 */
export type PodTraffic = "cluster" | "node" | "none";

export interface FirewallRequirements {
  /** Marks the rules of one agent. */
  readonly owner: string;
  readonly traffic: PodTraffic;
}

interface Rule {
  readonly chain: Chain;
  readonly name: string;
  readonly match: string;
  readonly isForCluster?: boolean;
}

export const BRIDGES: string = `${BRIDGE_PREFIX}+`;
/** Matches replies, and connections to a service or host port. */
export const EXPECTED = "-m conntrack --ctstate RELATED,ESTABLISHED,DNAT";

const RULES: readonly Rule[] = [
  { chain: "FORWARD", name: "from-pods", match: `-i ${BRIDGES}` },
  { chain: "FORWARD", name: "to-pods", match: `-o ${BRIDGES} ${EXPECTED}` },
  { chain: "FORWARD", name: "from-nodes", match: `-o ${BRIDGES}`, isForCluster: true },
  // A node port may lead to a pod of another machine.
  { chain: "FORWARD", name: "to-nodes", match: "-m conntrack --ctstate DNAT", isForCluster: true },
  // DNS and the API server are services. The machine's other ports stay closed to pods.
  { chain: "INPUT", name: "to-services", match: `-i ${BRIDGES} ${EXPECTED}` },
  // Pods of other nodes reach both through a tunnel, after their node has translated the address.
  {
    chain: "INPUT",
    name: "tunnel-tcp",
    match: "-i sagong-+ -p tcp -m multiport --dports 6443,10053",
    isForCluster: true,
  },
  {
    chain: "INPUT",
    name: "tunnel-udp",
    match: "-i sagong-+ -p udp --dport 10053",
    isForCluster: true,
  },
];

/** Returns the arguments of each iptables command. `listing` is the output of `iptables -S CHAIN`. */
export function planFirewall(
  chain: Chain,
  listing: string,
  { owner, traffic }: FirewallRequirements,
): readonly (readonly string[])[] {
  const drops = listing.split("\n").includes(`-P ${chain} DROP`);
  return RULES.filter((rule) => rule.chain === chain).flatMap(({ name, match, isForCluster }) => {
    const comment = `${owner}:${name}`;
    const isWanted = drops && (traffic === "cluster" || (traffic === "node" && !isForCluster));
    if (isWanted === listing.includes(comment)) return [];
    const rule = [...match.split(" "), "-m", "comment", "--comment", comment, "-j", "ACCEPT"];
    return [[isWanted ? "-A" : "-D", chain, ...rule]];
  });
}
