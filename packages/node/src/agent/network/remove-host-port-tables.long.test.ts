import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { removeHostPortTables } from "./remove-host-port-tables.ts";

/** The tables that the plug-in leaves behind. */
const LEFT = (ip: string): string => `
table ${ip} nat {
  chain CNI-HOSTPORT-SETMARK { meta mark set mark or 0x2000; }
  chain CNI-HOSTPORT-MASQ { meta mark & 0x2000 == 0x2000 masquerade; }
  chain CNI-HOSTPORT-DNAT { }
  chain POSTROUTING { type nat hook postrouting priority 100; jump CNI-HOSTPORT-MASQ; }
  chain PREROUTING { type nat hook prerouting priority -100; fib daddr type local jump CNI-HOSTPORT-DNAT; }
}`;

describe.skipIf(!canCreateNetworkNamespaces())("removeHostPortTables()", () => {
  let network: NetworkNamespace;
  beforeEach(async () => {
    network = await NetworkNamespace.open();
  });
  afterEach(() => network.close());

  const remainsOf = async (...changes: readonly string[]): Promise<string> => {
    const script = [LEFT("ip"), LEFT("ip6"), ...changes].join("\n");
    await network.run("nft", script);
    await removeHostPortTables(network.entrance);
    return network.run("nft", "list", "tables");
  };

  it("removes unused tables", async () => {
    expect(await remainsOf()).toBe("");
    await removeHostPortTables(network.entrance);
  });

  it("keeps a table that holds a pod's host port or another program's rules", async () => {
    const port = [
      "add chain ip nat CNI-DN-1",
      "add rule ip nat CNI-DN-1 jump CNI-HOSTPORT-SETMARK",
      "add rule ip nat CNI-HOSTPORT-DNAT tcp dport 80 jump CNI-DN-1",
    ];
    const others = "add rule ip6 nat POSTROUTING masquerade";
    expect(await remainsOf(...port, others)).toBe("table ip nat\ntable ip6 nat\n");
  });
});
