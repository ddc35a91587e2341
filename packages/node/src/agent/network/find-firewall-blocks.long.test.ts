import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findFirewallBlocks, type FirewallBlock } from "./find-firewall-blocks.ts";

const nft = (hook: string, rules: string, more = ""): string =>
  `nft 'table inet mine { ${more} chain gate { type filter hook ${hook} priority 0; ${rules}; }; }'`;

describe.skipIf(!canCreateNetworkNamespaces())("findFirewallBlocks()", () => {
  let network: NetworkNamespace;
  beforeEach(async () => {
    network = await NetworkNamespace.open();
  });
  afterEach(() => network.close());

  async function findBlocksAfterScript(script: string): Promise<readonly FirewallBlock[]> {
    await network.run("sh", "-ec", script);
    return findFirewallBlocks(["10.244.1.0/24", "fd00:244::/64"], network.entrance);
  }

  it.each([
    [
      nft("forward", "policy drop"),
      '"inet mine gate" has the policy drop, so pods cannot reach each',
    ],
    [nft("input", "ct state established accept; counter reject"), "so pods cannot reach DNS"],
    [
      nft("forward", 'ip saddr { 10.0.0.0/8, 192.0.2.0/24 } log drop comment "accept"'),
      "10.0.0.0/8",
    ],
    [
      nft("forward", "jump zone", 'chain zone { iifname != "eth0" drop; };'),
      '(iifname != "eth0" drop)',
    ],
    ["iptables -A FORWARD -j LOG; iptables -A FORWARD -j REJECT", "(-A FORWARD -j REJECT"],
    [
      "iptables -N USER; iptables -A FORWARD -j USER; iptables -A USER -d 10.244.0.0/16 -j DROP",
      "-A USER",
    ],
    [
      "iptables -A INPUT ! -i lo -m conntrack --ctstate NEW -m comment --comment 'a -j b' -j DROP",
      "INPUT",
    ],
    ["ip6tables -A FORWARD -s fd00::/8 -j DROP", "The ip6tables chain FORWARD"],
  ])("reports the cause after `%s`, until the fix is applied", async (script, cause) => {
    const blocks = await findBlocksAfterScript(script);
    expect(blocks).toMatchObject([
      { cause: expect.stringContaining(cause), isOpenedByNode: false },
    ]);
    expect(await findBlocksAfterScript(blocks[0]?.fix ?? "")).toEqual([]);
  });

  it.each([
    nft("forward", "policy drop; ip saddr 10.244.0.0/16 accept"),
    nft("forward", "ip saddr 192.168.0.0/16 drop; ct state invalid drop; tcp dport 25 reject"),
    nft("input", "ct status dnat accept; drop"),
    nft("forward", "jump zone", "chain zone { return; drop; };"),
    nft("output", "policy drop"),
    "iptables -A FORWARD -o docker0 -j DROP; iptables -A FORWARD -s 10.244.1.7 -j DROP",
  ])("finds nothing after `%s`", async (script) => {
    expect(await findBlocksAfterScript(script)).toEqual([]);
  });

  it("reports an iptables DROP policy as a problem that the node fixes itself", async () => {
    expect(await findBlocksAfterScript("iptables -P FORWARD DROP")).toMatchObject([
      { isOpenedByNode: true },
    ]);
  });

  it("reads the rules of iptables with nft if iptables cannot show them", async () => {
    const script = 'case $0 in ip*tables) echo "not supported" >&2; exit 1 ;; esac; exec "$0" "$@"';
    const find = (): Promise<readonly FirewallBlock[]> =>
      findFirewallBlocks(["10.244.1.0/24"], [...network.entrance, "sh", "-c", script]);
    await network.run("iptables-nft", "-P", "FORWARD", "DROP");
    const blocks = await find();
    expect(blocks).toMatchObject([
      { cause: expect.stringContaining('"ip filter FORWARD"'), isOpenedByNode: false },
    ]);
    await network.run("sh", "-ec", blocks[0]?.fix ?? "");
    expect(await find()).toEqual([]);
  });

  it("suggests the firewalld command for a firewalld table", async () => {
    const [block] = await findBlocksAfterScript(
      nft("forward", "reject").replace("mine", "firewalld"),
    );
    expect(block?.fix).toContain("--zone=trusted --add-source=10.244.1.0/24");
  });
});
