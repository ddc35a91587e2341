/**
 * Tests for every `ServiceProxy`, with real connections in separate network namespaces. `lacks`
 * lists the features that an implementation does not support. For example, a userspace proxy hides
 * the client's address.
 */
import type { IpFamily } from "@sagong/api/meta";
import { canCreateNetworkNamespaces, type NetworkNamespace } from "@sagong/base/testing";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { ServiceProxy } from "../service-proxy.ts";
import { type Endpoint, ruleKey, type ServiceRule } from "../service-rule.ts";
import type { Answer, NetworkPeer, Target } from "./network-peer.ts";
import { changeSettingRules, exampleRule, removalOf } from "./rule-examples.ts";
import { OUTSIDE, type Pod, type PodKind, ServiceNetwork } from "./service-network.ts";

export interface ServiceProxyFixture {
  /** Opens a proxy in this network. Each call returns a new proxy, as after a restart. */
  readonly open: (node: NetworkNamespace) => Promise<ServiceProxy>;
  readonly lacks?: readonly ("client addresses" | "connections that outlive it" | "all ports")[];
}

/**
 * Timeout of a test. Each test starts dozens of small programs, which wait for each other on a busy
 * machine.
 */
const TIMEOUT_MS = 120_000;
/** Enough connections to reach each of two endpoints almost certainly. */
const MANY = 30;
const CLUSTER_IP: Readonly<Record<IpFamily, string>> = { IPv4: "10.96.0.10", IPv6: "fd00:96::10" };

export function serviceProxySuite(name: string, { open, lacks = [] }: ServiceProxyFixture): void {
  const kinds: readonly PodKind[] = ["pods with addresses of their own", "pods on loopback"];
  // Both kinds run in parallel, because they mostly wait for small programs. Each has its own
  // network, and its tests run in order.
  const beside = { concurrent: true, timeout: TIMEOUT_MS };
  const inOrder = { concurrent: false };
  describe.skipIf(!canCreateNetworkNamespaces()).each(kinds)(`${name}: %s`, beside, (kind) => {
    const haveOwn = kind === "pods with addresses of their own";
    const itWithOwn = haveOwn ? it : it.skip;
    let network: ServiceNetwork;
    let client: NetworkPeer;
    let pods: readonly [Pod, Pod];
    const proxies: ServiceProxy[] = [];

    beforeAll(async () => {
      network = await ServiceNetwork.open(kind);
      client = network.nodePeer;
      ({ pods } = network);
      for (const pod of pods) {
        for (const family of haveOwn ? (["IPv4", "IPv6"] as const) : (["IPv4"] as const)) {
          const address = pod.addresses[family];
          await pod.peer.serve(pod.name, { protocol: "TCP", address, port: 8080 });
          await pod.peer.serve(pod.name, { protocol: "UDP", address, port: 8080 });
        }
      }
    });
    afterEach(async () => {
      for (const proxy of proxies.splice(0)) await proxy.close();
    });
    afterAll(() => network.close());

    const start = async (): Promise<ServiceProxy> => {
      const proxy = await open(network.node);
      proxies.push(proxy);
      return proxy;
    };
    const endpointsOf = (names: string, family: IpFamily = "IPv4"): readonly Endpoint[] =>
      pods
        .filter((pod) => names.includes(pod.name))
        .map(({ addresses }) => ({ address: addresses[family], port: 8080, isLocal: true }));
    const at = (address: string, port = 80, protocol: Target["protocol"] = "TCP"): Target => ({
      address,
      port,
      protocol,
    });
    const serversOf = (answers: readonly Answer[]): string =>
      [...new Set(answers.map(({ server = "", fault = server }) => fault))].toSorted().join(" ");
    const ask = async (target: Target, by = client): Promise<string> =>
      serversOf(await by.ask(target, MANY));

    it(
      "balances a cluster IP over its endpoints, from the node and from pods",
      inOrder,
      async () => {
        const proxy = await start();
        await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("ab"))));
        expect(await ask(at(CLUSTER_IP.IPv4))).toBe("a b");
        // A pod can also reach itself.
        expect(await ask(at(CLUSTER_IP.IPv4), pods[0].peer)).toBe("a b");
      },
    );

    it("follows changes, and keeps connections to the remaining endpoints", inOrder, async () => {
      const proxy = await start();
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("a"))));
      expect(await client.openConnection("one", at(CLUSTER_IP.IPv4))).toMatchObject({
        server: "a",
      });
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("ab"))));
      expect(await ask(at(CLUSTER_IP.IPv4))).toBe("a b");
      const other = exampleRule("other", endpointsOf("b"), { clusterIp: "10.96.0.11" });
      await proxy.apply(changeSettingRules(other));
      await proxy.apply(removalOf(other));
      expect(await client.sendOnConnection("one")).toMatchObject({ server: "a" });
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("b"))));
      expect(await ask(at(CLUSTER_IP.IPv4))).toBe("b");
    });

    it(
      "rejects connections if there are no endpoints, and drops them if all endpoints are remote",
      inOrder,
      async () => {
        const proxy = await start();
        const web = exampleRule("web", []);
        await proxy.apply(changeSettingRules(web));
        expect(await ask(at(CLUSTER_IP.IPv4))).toBe("ECONNREFUSED");
        expect(await ask(at(CLUSTER_IP.IPv4, 80), pods[0].peer)).toBe("ECONNREFUSED");
        await proxy.apply(changeSettingRules({ ...web, hasEndpoints: true }));
        expect(serversOf(await client.probeExpectingTimeout(at(CLUSTER_IP.IPv4)))).toBe(
          "NO_ANSWER",
        );
      },
    );

    it(
      "forwards UDP, and moves a client to another endpoint when its endpoint is removed",
      inOrder,
      async (test) => {
        const proxy = await start();
        const dns = { protocol: "UDP", port: 53 } as const;
        await proxy.apply(changeSettingRules(exampleRule("dns", endpointsOf("a"), dns)));
        const target = at(CLUSTER_IP.IPv4, 53, "UDP");
        expect(await client.openConnection("two", target)).toMatchObject({ server: "a" });
        await proxy.apply(changeSettingRules(exampleRule("dns", endpointsOf("b"), dns)));
        await test.expect.poll(() => client.sendOnConnection("two")).toMatchObject({ server: "b" });
        expect(await ask(target, pods[0].peer)).toBe("b");
      },
    );

    it("moves a UDP client away from a removed endpoint that is silent", inOrder, async () => {
      const proxy = await start();
      const dns = { protocol: "UDP", port: 53 } as const;
      const silent = { address: pods[0].addresses.IPv4, port: 8081, isLocal: true };
      await pods[0].peer.serve("a", at(silent.address, silent.port, "UDP"), { answersOnce: true });
      await proxy.apply(changeSettingRules(exampleRule("dns", [silent], dns)));
      const target = at(CLUSTER_IP.IPv4, 53, "UDP");
      expect(await client.openConnection("silent", target)).toMatchObject({ server: "a" });
      await proxy.apply(changeSettingRules(exampleRule("dns", endpointsOf("b"), dns)));
      expect(await client.sendOnConnection("silent")).toMatchObject({ server: "b" });
    });

    it(
      "forwards the unlisted ports of a cluster IP, or says that it cannot",
      inOrder,
      async (test) => {
        const proxy = await start();
        const setEndpoints = (names: string): ReturnType<ServiceProxy["apply"]> =>
          proxy.apply(
            changeSettingRules(exampleRule("web", endpointsOf(names), { coversAllPorts: true })),
          );
        const faults = [...(await setEndpoints("a")).values()];
        const isUnable = lacks.includes("all ports");
        expect(faults.join().includes("only the listed")).toBe(isUnable);
        if (isUnable) return;
        const [tcp, udp] = [at(CLUSTER_IP.IPv4, 8080), at(CLUSTER_IP.IPv4, 8080, "UDP")];
        expect(await client.openConnection("all", udp)).toMatchObject({ server: "a" });
        await setEndpoints("ab");
        expect([await ask(tcp, pods[0].peer), await ask(at(CLUSTER_IP.IPv4))]).toEqual([
          "a b",
          "a b",
        ]);
        await setEndpoints("b");
        await test.expect.poll(() => client.sendOnConnection("all")).toMatchObject({ server: "b" });
        await setEndpoints("");
        expect(await ask(tcp)).toBe("ECONNREFUSED");
      },
    );

    it("keeps session affinity across changes", inOrder, async () => {
      const proxy = await start();
      const sticky = { affinitySeconds: 100 };
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("ab"), sticky)));
      const first = await ask(at(CLUSTER_IP.IPv4)); // All connections at the same time.
      expect(["a", "b"]).toContain(first);
      expect(await ask(at(CLUSTER_IP.IPv4))).toBe(first);
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf(first), sticky)));
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("ab"), sticky)));
      expect(await ask(at(CLUSTER_IP.IPv4))).toBe(first);
      const other = first === "a" ? "b" : "a";
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf(other), sticky)));
      expect(await ask(at(CLUSTER_IP.IPv4))).toBe(other);
    });

    it("answers at node ports and external addresses", inOrder, async () => {
      const proxy = await start();
      const addresses = {
        nodePort: 30_080,
        externalIps: haveOwn ? ["198.51.100.1"] : ["127.64.64.1"],
        loadBalancerIps: haveOwn ? ["198.51.100.2"] : ["127.64.64.2"],
      };
      await proxy.apply(changeSettingRules(exampleRule("web", endpointsOf("ab"), addresses)));
      const from = haveOwn ? [client, network.outsidePeer, pods[0].peer] : [client];
      for (const peer of from) {
        expect(await ask(at(haveOwn ? "192.0.2.1" : "127.0.0.1", 30_080), peer)).toBe("a b");
        for (const ip of [...addresses.externalIps, ...addresses.loadBalancerIps]) {
          expect(await ask(at(ip), peer)).toBe("a b");
        }
      }
    });

    it("serves node ports on every address that localhost resolves to", inOrder, async () => {
      const proxy = await start();
      const nodePort = 30_080;
      const web = exampleRule("web", endpointsOf("ab"), { nodePort });
      const dns = { nodePort, protocol: "UDP", clusterIp: "10.96.0.11" } as const;
      await proxy.apply(changeSettingRules(web, exampleRule("dns", endpointsOf("ab"), dns)));
      for (const localhost of ["127.0.0.1", "::1"]) {
        expect(await ask(at(localhost, nodePort))).toBe("a b");
        expect(await ask(at(localhost, nodePort, "UDP"))).toBe("a b");
      }
      const external = { ...web.external, endpoints: [], keepsSource: true };
      await proxy.apply(changeSettingRules({ ...web, external }));
      expect(await ask(at("127.0.0.1", nodePort))).toBe("a b");
      await proxy.apply(changeSettingRules(exampleRule("web", [], { nodePort })));
      expect(await ask(at("127.0.0.1", nodePort))).toBe("ECONNREFUSED");
    });

    it(
      "reports an address conflict, and applies the rule once it is resolved",
      inOrder,
      async () => {
        const proxy = await start();
        const externalIps = [haveOwn ? "198.51.100.1" : "127.64.64.1"];
        const [target = ""] = externalIps;
        const first = exampleRule("first", endpointsOf("a"), { externalIps });
        const second = exampleRule("second", endpointsOf("b"), {
          externalIps,
          clusterIp: "10.96.0.11",
        });
        expect([...(await proxy.apply(changeSettingRules(first))).keys()]).toEqual([]);
        expect([...(await proxy.apply(changeSettingRules(second))).keys()]).toEqual([
          ruleKey(second),
        ]);
        expect(await ask(at(target))).toBe("a");
        expect(await ask(at("10.96.0.11"))).toBe("b");
        await proxy.apply(removalOf(first));
        expect(await ask(at(target))).toBe("b");
      },
    );

    it("removes stale rules of a previous proxy at startup", inOrder, async () => {
      const before = await start();
      const web = exampleRule("web", endpointsOf("a"));
      const old = exampleRule("old", endpointsOf("a"), { clusterIp: "10.96.0.12" });
      await before.apply(changeSettingRules(web, old));
      expect(await client.openConnection("three", at(CLUSTER_IP.IPv4))).toMatchObject({
        server: "a",
      });
      await before.close();
      const next = await start();
      await next.apply(changeSettingRules(web));
      expect(await ask(at(CLUSTER_IP.IPv4))).toBe("a");
      expect(serversOf(await client.probeExpectingTimeout(at("10.96.0.12")))).not.toBe("a");
      if (lacks.includes("connections that outlive it")) return;
      expect(await client.sendOnConnection("three")).toMatchObject({ server: "a" });
    });

    itWithOwn("works with IPv6", inOrder, async () => {
      const proxy = await start();
      const v6: Partial<ServiceRule> = { family: "IPv6", clusterIp: CLUSTER_IP.IPv6 };
      const outside = { nodePort: 30_080, externalIps: ["fd00:51::1"] };
      const web = exampleRule("web", endpointsOf("ab", "IPv6"), { ...v6, ...outside });
      await proxy.apply(changeSettingRules(web));
      expect(await ask(at(CLUSTER_IP.IPv6))).toBe("a b");
      expect(await ask(at(CLUSTER_IP.IPv6), pods[0].peer)).toBe("a b");
      expect(await ask(at("fd00:2::1", 30_080), network.outsidePeer)).toBe("a b");
      expect(await ask(at("fd00:51::1"), network.outsidePeer)).toBe("a b");
      await proxy.apply(changeSettingRules(exampleRule("web", [], v6)));
      expect(await ask(at(CLUSTER_IP.IPv6))).toBe("ECONNREFUSED");
      const affinitySeconds = 100;
      await proxy.apply(changeSettingRules({ ...web, affinitySeconds }));
      expect(await ask(at(CLUSTER_IP.IPv6))).toMatch(/^[ab]$/);
    });

    it.runIf(haveOwn)("restricts a load balancer's address to its source ranges", async () => {
      const proxy = await start();
      const loadBalancerIps = ["198.51.100.1"];
      const web = exampleRule("web", endpointsOf("ab"), { loadBalancerIps });
      const others = ["203.0.113.0/24", "203.0.113.0/28"];
      await proxy.apply(changeSettingRules({ ...web, sourceRanges: others }));
      const target = at("198.51.100.1");
      expect(serversOf(await network.outsidePeer.probeExpectingTimeout(target))).toBe("NO_ANSWER");
      await proxy.apply(
        changeSettingRules({ ...web, sourceRanges: [...others, `${OUTSIDE.IPv4}/32`] }),
      );
      expect(await ask(target, network.outsidePeer)).toBe("a b");
    });

    (lacks.includes("client addresses") ? it.skip : itWithOwn)(
      "shows the client's address where the service wants it kept",
      inOrder,
      async () => {
        const proxy = await start();
        const [here, all] = [endpointsOf("a"), endpointsOf("ab")];
        const web = exampleRule("web", all, {
          nodePort: 30_080,
          external: { endpoints: here, near: all, keepsSource: true },
        });
        await proxy.apply(changeSettingRules(web));
        const target = at("192.0.2.1", 30_080);
        const answers = await network.outsidePeer.ask(target, MANY);
        expect(new Set(answers.map(({ server, client: seen }) => `${server} ${seen}`))).toEqual(
          new Set([`a ${OUTSIDE.IPv4}`]),
        );
        expect(await ask(target)).toBe("a b");
        expect(await ask(target, pods[0].peer)).toBe("a b");
        const external = { endpoints: [], near: all, keepsSource: true };
        await proxy.apply(changeSettingRules({ ...web, external }));
        expect(serversOf(await network.outsidePeer.probeExpectingTimeout(target))).toBe(
          "NO_ANSWER",
        );
        expect(await ask(target)).toBe("a b");
      },
    );
  });
}
