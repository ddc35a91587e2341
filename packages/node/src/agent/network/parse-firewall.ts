/** Reads the chains of a firewall from the output of iptables and nft. Pure. */
import type { FirewallChain, FirewallRule } from "./trace-packet.ts";

/** Options of iptables and their names in nftables. */
const FIELDS: Readonly<Record<string, string>> = {
  "-i": "iifname",
  "-o": "oifname",
  "-s": "ip saddr",
  "-d": "ip daddr",
  "--ctstate": "ct state",
  "--state": "ct state",
};
const VERDICTS: Readonly<Record<string, FirewallRule["verdict"]>> = {
  ACCEPT: "accept",
  DROP: "drop",
  REJECT: "drop",
  RETURN: "return",
};

/** Parses the output of `iptables -S`. */
export function parseIptables(listing: string): readonly FirewallChain[] {
  const lines = listing.split("\n").map((line) => line.trim());
  return [...listing.matchAll(/^-([PN]) (\S+)(?: (\w+))?/gm)].map(
    ([, kind, name = "", policy]) => ({
      name,
      hook: kind === "P" ? name.toLowerCase() : undefined,
      dropsByDefault: policy === "DROP",
      rules: lines.filter((line) => line.startsWith(`-A ${name} `)).map(iptablesRule),
    }),
  );
}

function iptablesRule(text: string): FirewallRule {
  const plain = text.replaceAll(/ -m comment --comment (?:"(?:[^"\\]|\\.)*"|\S+)/g, "");
  const [, options = "", kind, target = ""] = /^-A \S+(.*) -([jg]) (\S+)/.exec(plain) ?? [];
  const conditions = options
    .replaceAll(/ -m (?:conntrack|state)\b/g, "")
    .replaceAll(/( !)? (--?\w+) (\S+)/g, (all, not: unknown, option: string, value: string) => {
      const field = FIELDS[option];
      if (field === undefined) return all;
      return ` ${field} ${not ? "!= " : ""}${value.toLowerCase().replace(/\+$/, "*")}`;
    });
  // A target that is not a chain, such as LOG, neither accepts nor drops the packet.
  const jump = kind === undefined ? undefined : kind === "g" ? "goto" : "jump";
  return { text, conditions, verdict: VERDICTS[target] ?? jump, target };
}

/** Parses the output of `nft list table`. */
export function parseNftTable(listing: string): readonly FirewallChain[] {
  return [...listing.matchAll(/^\tchain (\S+) \{.*\n((?:\t\t.*\n)*)/gm)].map(
    ([, name = "", body = ""]) => {
      const lines = body.split("\n").map((line) => line.trim());
      const head = lines.find((line) => line.startsWith("type ")) ?? "";
      return {
        name,
        hook: / hook (\w+)/.exec(head)?.[1],
        dropsByDefault: head.includes("policy drop"),
        rules: lines.filter((line) => line !== head && line !== "").map(nftRule),
      };
    },
  );
}

/** Statements that are neither a condition nor a verdict. */
const NEUTRAL = /\bcomment ".*"$|\bcounter(?: packets \d+ bytes \d+)?|\blog(?: prefix "[^"]*")?/g;

function nftRule(line: string): FirewallRule {
  const plain = line.replaceAll(NEUTRAL, "").trim();
  const [, conditions = "", word, target] =
    /^(.*?)(?:^| )(accept|drop|return|reject|jump|goto)(?: with .*| (\S+))?$/.exec(plain) ?? [];
  // The regular expression matches no other keywords.
  const verdict = word === "reject" ? "drop" : (word as FirewallRule["verdict"]);
  // Counters would make the same rule look different each time.
  return { text: line.replace(/ packets \d+ bytes \d+/, ""), conditions, verdict, target };
}
