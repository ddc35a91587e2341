import { loadStoreConfig } from "@sagong/kv";
import { describe, expect, it } from "vitest";
import { clusterLayout } from "./layout.ts";
import { portsOf } from "./ports.ts";
import { hostNetwork } from "./network.ts";
import { componentsOf, processesOf, storeArgs } from "./component-commands.ts";

const options = {
  dataDir: "/d",
  members: 3,
  nodes: 2,
  portOffset: 0,
  transport: "http2" as const,
};

describe("clusterLayout()", () => {
  it("uses the documented default ports", () => {
    const layout = clusterLayout(options);
    expect(layout.members.map(({ clientUrl }) => clientUrl)).toEqual([
      "http://127.0.0.1:2379",
      "http://127.0.0.1:2479",
      "http://127.0.0.1:2579",
    ]);
    expect(layout.initialCluster).toBe(
      "store-1=https://127.0.0.1:2380,store-2=https://127.0.0.1:2480,store-3=https://127.0.0.1:2580",
    );
    expect(layout.apiUrl).toBe("https://127.0.0.1:6443");
    expect(layout.kubeconfig).toBe("/d/kubeconfig");
  });

  it("passes the transport to the members and the API server", () => {
    const parts = componentsOf(clusterLayout({ ...options, transport: "grpc-js" }));
    const told = parts.filter(({ args }) => args.includes("--experimental-transport=grpc-js"));
    expect(told.map(({ name }) => name)).toEqual(["store-1", "store-2", "store-3", "apiserver"]);
  });

  it("turns on lease checkpoints, so that events expire despite new leaders", () => {
    const layout = clusterLayout(options);
    for (const member of layout.members)
      expect(loadStoreConfig(storeArgs(layout, member), {})).toMatchObject({
        config: { leaseCheckpointIntervalMs: 300_000 },
      });
  });

  it("groups components into shared processes, but runs multiple nodes in separate processes", () => {
    const names = (nodes: number, isAlone?: (name: string) => boolean) =>
      processesOf(clusterLayout({ ...options, members: 1, nodes }), isAlone).map((part) =>
        [part, ...(part.beside ?? [])].map(({ name }) => name).join("+"),
      );
    const shared = ["store-1", "apiserver", "controller-manager+scheduler", "dns+ingress"];
    expect(names(1)).toEqual([...shared, "node-1+proxy"]);
    expect(names(2)).toEqual([...shared, "proxy", "node-1", "node-2"]);
    expect(names(1, (name) => name === "node-1")).toEqual([...shared, "proxy", "node-1"]);
  });

  it("adds the port offset to every port, and never uses a port twice", () => {
    const plain = portsOf(clusterLayout({ ...options, members: 5, nodes: 20 }));
    const moved = portsOf(clusterLayout({ ...options, members: 5, nodes: 20, portOffset: 7 }));
    expect(moved.map(({ port }) => port - 7)).toEqual(plain.map(({ port }) => port));
    expect(new Set(plain.map(({ port }) => port)).size).toBe(plain.length);
  });

  it("gives each cluster its own service IP range, and keeps an older folder's range", () => {
    const network = hostNetwork(7);
    const layout = clusterLayout({ ...options, portOffset: 7, network });
    expect(layout.nodes[0]?.podCidr).toBe("127.71.0.0/16");
    expect([layout.serviceIps, layout.loadBalancerIps]).toEqual([
      "127.71.128.0/17",
      "127.71.64.0/18",
    ]);
    const older = clusterLayout({ ...options, portOffset: 7 });
    expect([older.serviceIps, older.loadBalancerIps]).toEqual(["10.96.0.0/16", "127.71.64.0/18"]);
    const flag = "--service-cluster-ip-range=127.71.128.0/17";
    expect(componentsOf(layout).some(({ args }) => args.includes(flag))).toBe(true);
  });

  it("gives clusters distinct ports and IP ranges if their offsets differ by multiples of 1000", () => {
    const taken = new Set<string>();
    for (let portOffset = 0; portOffset <= 50_000; portOffset += 1_000) {
      const network = hostNetwork(portOffset);
      const layout = clusterLayout({ ...options, members: 5, nodes: 100, portOffset, network });
      const { http, https } = layout.ingressPorts;
      const ports = [...portsOf(layout).map(({ port }) => port), http, https];
      for (const one of [...ports, network.serviceIps, layout.nodes[0]?.podCidr]) {
        expect(taken).not.toContain(String(one));
        taken.add(String(one));
      }
    }
  });

  it("keeps the API server's port for a folder that an earlier release created", () => {
    const { isSpread: _isSpread, ...network } = hostNetwork(7_000);
    const [older, made] = [network, hostNetwork(7_000)].map(
      (one) => clusterLayout({ ...options, portOffset: 7_000, network: one }).apiUrl,
    );
    expect([older, made]).toEqual(["https://127.0.0.1:13443", "https://127.0.0.1:13442"]);
  });

  it("gives concurrent clusters separate pod ranges, all within 127/8", () => {
    const cidrs = (portOffset: number): string[] =>
      clusterLayout({ ...options, nodes: 100, portOffset }).nodes.map(
        ({ podCidr = "" }) => podCidr,
      );
    expect(cidrs(0)[0]).toBe("127.64.0.0/16");
    expect(cidrs(20_000)[0]).not.toBe("127.64.0.0/16");
    for (const cidr of [...cidrs(91), ...cidrs(50_000)]) {
      expect(Number(cidr.split(".")[1])).toBeLessThanOrEqual(255);
    }
  });
});
