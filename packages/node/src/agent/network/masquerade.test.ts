import { describe, expect, it } from "vitest";
import { masqueradeRules } from "./masquerade.ts";

describe("masqueradeRules()", () => {
  it("masquerades pod traffic that leaves the cluster, per IP family", () => {
    const own = ["10.244.0.0/24", "fd00:244::/64"];
    const inside = [...own, "10.244.1.0/24", "10.0.0.2"];
    expect(masqueradeRules({ table: "t", own, inside })).toBe(`table inet t
delete table inet t
table inet t {
  chain postrouting {
    type nat hook postrouting priority 100
    ip saddr { 10.244.0.0/24 } ip daddr != { 10.244.0.0/24, 10.244.1.0/24, 10.0.0.2, 224.0.0.0/4 } masquerade
    ip6 saddr { fd00:244::/64 } ip6 daddr != { fd00:244::/64, ff00::/8 } masquerade
  }
  chain forward {
    type filter hook forward priority 0
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
    iifname "sg-*" ip6 daddr fe80::/10 drop
  }
}
`);
    const v4 = masqueradeRules({ table: "t", own: ["10.244.0.0/24"], inside });
    expect(v4).not.toContain("ip6 saddr");
  });
});
