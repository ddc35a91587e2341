/**
 * Traces the first packet of a pod's connection through a firewall's chains, as printed by
 * `iptables -S` and `nft list table`. A rule with an unknown condition counts as not matching, so a
 * rule is only reported if it certainly drops the packet. Pure.
 */
import { BlockList, isIP } from "node:net";
import { BRIDGE_PREFIX } from "../runtime/network/cni-network.ts";

export interface PodPacket {
  /** `forward`: from a pod to another one. `input`: from a pod to DNS or the API server on its machine. */
  readonly hook: "forward" | "input";
  /** A sample pod address. Undefined if pods have no address in the table's IP family. */
  readonly address: string | undefined;
}

export interface FirewallChain {
  readonly name: string;
  /** Undefined if the chain is only reached by jumps from other chains. */
  readonly hook: string | undefined;
  readonly dropsByDefault: boolean;
  readonly rules: readonly FirewallRule[];
}

export interface FirewallRule {
  readonly text: string;
  /** The conditions in nftables syntax. */
  readonly conditions: string;
  /** Undefined if the packet goes on to the next rule. */
  readonly verdict: "accept" | "drop" | "return" | "jump" | "goto" | undefined;
  readonly target: string | undefined;
}

/** The kernel's limit for nested jumps. */
const DEPTH_MAX = 16;

/**
 * Returns the rule that drops the packet, or `policy` if the chain's policy drops it. Returns
 * undefined if the packet passes the chain `base`.
 */
export function tracePacket(
  packet: PodPacket,
  base: FirewallChain,
  chains: readonly FirewallChain[],
): FirewallRule | "policy" | undefined {
  const decide = (chain: FirewallChain | undefined, depth: number): FirewallRule | undefined => {
    for (const rule of depth > DEPTH_MAX ? [] : (chain?.rules ?? [])) {
      const { verdict, target, conditions } = rule;
      if (verdict === undefined || !matches(conditions, packet)) continue;
      if (verdict === "return") return undefined;
      if (verdict === "accept" || verdict === "drop") return rule;
      const below = decide(
        chains.find(({ name }) => name === target),
        depth + 1,
      );
      if (below || verdict === "goto") return below;
    }
    return undefined;
  };
  const rule = decide(base, 0);
  if (rule) return rule.verdict === "drop" ? rule : undefined;
  return base.dropsByDefault ? "policy" : undefined;
}

const CONDITION =
  /\b(iifname|oifname|ip6? saddr|ip6? daddr|ct state|ct status) (!= )?(\{[^}]*\}|\S+)/g;

function matches(conditions: string, packet: PodPacket): boolean {
  if (conditions.replaceAll(CONDITION, "").trim() !== "") return false;
  return [...conditions.matchAll(CONDITION)].every(([, field = "", not, list = ""]) => {
    const values = list.split(/[\s,{}"]+/).filter((value) => value !== "");
    const results = values.map((value) => matchesField(packet, field, value));
    if (results.includes(undefined)) return false;
    return results.includes(true) === (not === undefined);
  });
}

/** Undefined if the answer is not known. */
function matchesField(
  { hook, address }: PodPacket,
  field: string,
  value: string,
): boolean | undefined {
  if (value.startsWith("@")) return undefined; // A named set.
  // Pods reach their machine through services, whose addresses are translated.
  if (field.startsWith("ct ")) return value === "new" || (value === "dnat" && hook === "input");
  const isOutgoing = field === "oifname" || field.endsWith("daddr");
  if (isOutgoing && hook === "input") return undefined;
  if (field.endsWith("name")) {
    const isPattern = value.endsWith("*") && BRIDGE_PREFIX.startsWith(value.slice(0, -1));
    return isPattern || value.startsWith(BRIDGE_PREFIX);
  }
  const [first = "", length] = value.split("/");
  if (address === undefined || isIP(first) !== isIP(address)) return undefined;
  if (length === undefined) return false; // A single pod is not the pod network.
  if (!/^\d+$/.test(length)) return undefined;
  const family = isIP(address) === 6 ? "ipv6" : "ipv4";
  const range = new BlockList();
  range.addSubnet(first, Number(length), family);
  return range.check(address, family);
}
