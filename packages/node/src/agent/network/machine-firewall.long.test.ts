import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findFirewallBlocks } from "./find-firewall-blocks.ts";
import { openFirewall } from "./machine-firewall.ts";
import type { PodTraffic } from "./plan-firewall.ts";

describe.skipIf(!canCreateNetworkNamespaces())("the firewall of a network namespace", () => {
  let network: NetworkNamespace;
  beforeEach(async () => {
    network = await NetworkNamespace.open();
  });
  afterEach(() => network.close());

  /** Opens the firewall, and returns the names of our rules in it. */
  async function openFirewallAndListRules(traffic: PodTraffic): Promise<readonly string[]> {
    await openFirewall({ owner: "ours", traffic }, network.entrance);
    return (await network.run("iptables", "-S")).match(/(?<=ours:)[\w-]+/g) ?? [];
  }

  it("openFirewall() changes nothing if no policy drops packets", async () => {
    expect(await openFirewallAndListRules("cluster")).toEqual([]);
    expect(await network.run("nft", "list", "ruleset")).toBe("");
  });

  it("openFirewall() appends its rules once, after the administrator's rules, and can remove them", async () => {
    await network.run("iptables", "-P", "FORWARD", "DROP");
    await network.run("iptables", "-A", "FORWARD", "-d", "203.0.113.1", "-j", "DROP");
    const before = await network.run("iptables", "-S");
    await openFirewallAndListRules("node");
    expect(await openFirewallAndListRules("node")).toEqual(["from-pods", "to-pods"]);
    expect(await openFirewallAndListRules("cluster")).toEqual([
      "from-pods",
      "to-pods",
      "from-nodes",
      "to-nodes",
    ]);
    expect((await network.run("iptables", "-S")).startsWith(before)).toBe(true);
    expect(await findFirewallBlocks([], network.entrance)).toEqual([]);
    await openFirewallAndListRules("none");
    expect(await network.run("iptables", "-S")).toBe(before);
  });
});
