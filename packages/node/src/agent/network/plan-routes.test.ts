import type { Node } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { planRoutes, type Reachability } from "./plan-routes.ts";
import { formatWireguardConfig } from "./wireguard-device.ts";

const node = (name: string, podCIDRs: readonly string[], ...ips: readonly string[]): Node => ({
  metadata: { name },
  spec: { podCIDRs: [...podCIDRs] },
  status: { addresses: ips.map((address) => ({ type: "InternalIP", address })) },
});
const annotate = (one: Node, annotations: Record<string, string>): Node => ({
  ...one,
  metadata: { ...one.metadata, annotations },
});
const own = node("own", ["10.244.0.0/24", "fd00:244::/64"], "10.0.0.1", "fd00::1");
const other = node("other", ["10.244.1.0/24", "fd00:244:0:1::/64"], "10.0.0.2", "fd00::2");
const plan = (nodes: readonly Node[], reach: Readonly<Record<string, Reachability>>) =>
  planRoutes("own", nodes, new Map(Object.entries(reach)));

describe("planRoutes()", () => {
  it("routes directly to a node in the same subnet, using its address in the same IP family", () => {
    const { routes, inside } = plan([own, other], { "10.0.0.2": "link", "fd00::2": "link" });
    expect(routes).toEqual([
      { cidr: "10.244.1.0/24", node: "10.0.0.2", isTunnelled: false },
      { cidr: "fd00:244:0:1::/64", node: "fd00::2", isTunnelled: false },
    ]);
    expect(inside).toContain("10.0.0.2");
  });

  it("uses a tunnel if a node is behind a router or has no address in the IP family", () => {
    const one = plan([own, other], { "10.0.0.2": "link" });
    expect(one.routes.map(({ isTunnelled }) => isTunnelled)).toEqual([false, true]);
    const { routes, inside } = plan([own, other], { "10.0.0.2": "gateway" });
    expect(routes.map(({ isTunnelled }) => isTunnelled)).toEqual([true, true]);
    // A router would not route the response back to the pod.
    expect(inside).toEqual([
      "10.244.0.0/24",
      "10.244.1.0/24",
      "fd00:244:0:1::/64",
      "fd00:244::/64",
    ]);
  });

  it("uses the tunnel if the return path needs it", () => {
    const single = node("own", ["10.244.0.0/24", "fd00:244::/64"], "10.0.0.1");
    const { routes } = plan([single, other], { "10.0.0.2": "link", "fd00::2": "link" });
    expect(routes.map(({ isTunnelled }) => isTunnelled)).toEqual([false, true]);
  });

  it("uses VXLAN on one link only if both nodes ask for it", () => {
    const tunnel = { "sagong.dev/tunnel": "always" };
    const firstRoute = (...nodes: readonly Node[]) => plan(nodes, { "10.0.0.2": "link" }).routes[0];
    expect(firstRoute(annotate(own, tunnel), other)?.isTunnelled).toBe(false);
    expect(firstRoute(own, annotate(other, tunnel))?.isTunnelled).toBe(false);
    expect(firstRoute(annotate(own, tunnel), annotate(other, tunnel))).toMatchObject({
      isTunnelled: true,
      hosts: ["10.0.0.2"],
    });
  });

  it("neither configures an invalid key nor falls back to a plain route", () => {
    const nodes = [own, annotate(other, { "sagong.dev/wireguard-key": "x\n[Peer]" })];
    const { routes } = planRoutes("own", nodes, new Map([["10.0.0.2", "link"]]), { encrypt: true });
    expect(routes[0]?.publicKey).toBeDefined();
    expect(formatWireguardConfig("secret", routes)).not.toContain("[Peer]");
  });

  it("adds no routes to nodes on this machine or to unreachable nodes", () => {
    const sibling = node("sibling", ["10.244.2.0/24"], "10.0.0.1");
    expect(plan([own, sibling, other], { "10.0.0.1": "self" }).routes).toEqual([]);
  });
});
