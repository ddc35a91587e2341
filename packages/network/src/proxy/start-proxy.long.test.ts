import { ENDPOINT_SLICES, EVENTS, NODES, SERVICES } from "@sagong/api";
import { type Clock, MetricsRegistry, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type ProxyOptions, type RunningProxy, startProxy } from "./start-proxy.ts";

const namespace = "default";
const LOOPBACK = { host: "127.0.0.1", port: 0 };

describe.skipIf(!canCreateNetworkNamespaces())("startProxy()", () => {
  let cluster: MemoryCluster;
  let network: NetworkNamespace;
  let metrics: MetricsRegistry;
  let stops: (() => Promise<void>)[];

  beforeEach(async () => {
    const clock = realClock();
    network = await NetworkNamespace.open();
    stops = [() => network.close()];
    cluster = await openMemoryCluster({ clock });
    stops.push(() => cluster.close());
    metrics = new MetricsRegistry();
  });
  afterEach(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  async function start(
    options: Partial<ProxyOptions> = {},
    clock = realClock(),
  ): Promise<RunningProxy> {
    const { entrance } = network;
    const proxy = await startProxy(
      { nodeName: "n1", entrance, health: LOOPBACK, figures: LOOPBACK, ...options },
      {
        client: cluster.client,
        clock,
        random: seededRandom(1),
        logger: silentLogger,
        metrics,
      },
    );
    stops.push(() => proxy.close());
    await proxy.synced;
    return proxy;
  }

  async function createService(name: string, address: string, spec = {}): Promise<void> {
    const ports = [{ port: 80 }];
    await cluster.client.create(SERVICES, {
      metadata: { namespace, name },
      spec: { ports, ...spec },
    });
    await cluster.client.create(ENDPOINT_SLICES, {
      metadata: { namespace, name, labels: { "kubernetes.io/service-name": name } },
      addressType: "IPv4",
      ports: [{ name: "", port: 8080 }],
      endpoints: [{ addresses: [address], nodeName: "n1" }],
    });
  }

  const endpoints = (): Promise<string> =>
    network.run("nft", "list", "map", "ip", "sagong-proxy", "tcp_endpoints");
  const get = async (
    port: number | undefined,
    path: string,
    host = "127.0.0.1",
  ): Promise<string> => {
    const answer = await fetch(`http://${host}:${port}${path}`);
    return `${answer.status} ${await answer.text()}`;
  };

  it("follows services and their endpoints", async () => {
    await createService("first", "10.1.0.1");
    await start();
    expect(await endpoints()).toContain("10.1.0.1 . 8080");
    await createService("second", "10.1.0.2");
    await expect.poll(endpoints).toContain("10.1.0.2 . 8080");
    await cluster.client.delete(SERVICES, { namespace, name: "first" });
    await expect.poll(endpoints).not.toContain("10.1.0.1 . 8080");
  });

  it("batches many changes into few transactions", async () => {
    await start();
    const count = 200;
    await Promise.all(
      Array.from({ length: count }, (_, i) => createService(`s${i}`, `10.1.1.${i + 1}`)),
    );
    await expect.poll(async () => (await endpoints()).split("10.1.1.").length).toBe(count + 1);
    const [, changes] =
      /sync_proxy_rules_duration_seconds_count (\d+)/.exec(metrics.render()) ?? [];
    expect(Number(changes)).toBeLessThan(count / 2);
  });

  it("opens optional ports, and starts without those that are in use", async () => {
    const first = await start();
    const taken = { host: "127.0.0.1", port: first.healthPort ?? 0 };
    const health = [taken, { ...taken, host: "127.0.0.2" }];
    await start({ tableName: "second", optional: { health, figures: [] } });
    expect((await fetch(`http://127.0.0.2:${taken.port}/livez`)).status).toBe(200);
  });

  it("serves its health, proxy mode and metrics", async () => {
    const { healthPort, figuresPort } = await start();
    expect(await get(healthPort, "/livez")).toMatch(/^200 .*"healthy":true/);
    // Load balancers must not use a node that does not exist in the API.
    expect(await get(healthPort, "/healthz")).toMatch(/^503 .*"nodeEligible":false/);
    await cluster.client.create(NODES, { metadata: { name: "n1" } });
    await expect.poll(() => get(healthPort, "/healthz")).toMatch(/^200 .*"nodeEligible":true/);
    expect(await get(healthPort, "/other")).toMatch(/^404/);
    expect(await get(figuresPort, "/proxyMode")).toBe("200 nftables");
    expect(await get(figuresPort, "/statusz")).toMatch(/^200 \nkube-proxy statusz\n/);
    expect(await get(figuresPort, "/metrics")).toContain(
      "kubeproxy_sync_proxy_rules_duration_seconds_count",
    );
  });

  it("measures the latency from an endpoint change to the updated rules", async () => {
    const name = "kubeproxy_network_programming_duration_seconds_count";
    await createService("old", "10.1.0.1");
    await start();
    expect(metrics.render()).toContain(`${name} 0\n`);
    const time = new Date(Date.now() + 1_000).toISOString(); // One second later, as it has no fractions.
    const annotations = { "endpoints.kubernetes.io/last-change-trigger-time": time };
    await cluster.client.patch(
      ENDPOINT_SLICES,
      { namespace, name: "old" },
      { metadata: { annotations }, endpoints: [{ addresses: ["10.1.0.2"] }] },
      { type: "merge" },
    );
    await expect.poll(() => metrics.render()).toContain(`${name} 1\n`);
  });

  it("reports the local endpoints on the health check node port", async () => {
    const host = "127.83.12.1"; // An address of this test alone, so that the port is free.
    const spec = {
      type: "LoadBalancer",
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 31_234,
    };
    await createService("web", "10.1.0.1", spec);
    await cluster.client.create(NODES, {
      metadata: { name: "n1" },
      status: { addresses: [{ type: "InternalIP", address: host }] },
    });
    // This machine has two nodes.
    await start({ nodePortAddresses: "primary", nodeName: "n0", otherNodes: ["n1"] });
    expect(await get(31_234, "/", host)).toMatch(/^200 .*"localEndpoints": 1,/s);
    await cluster.client.delete(ENDPOINT_SLICES, { namespace, name: "web" });
    await expect.poll(() => get(31_234, "/", host)).toMatch(/^503 .*"localEndpoints": 0,/s);
    await cluster.client.delete(SERVICES, { namespace, name: "web" });
    await expect.poll(() => get(31_234, "/", host).catch(() => "closed")).toBe("closed");
  });

  it("records an event on a service that it cannot serve", async () => {
    const spec = { externalIPs: ["192.0.2.1"] };
    await createService("first", "10.1.0.1", spec);
    await start();
    await createService("second", "10.1.0.2", spec);
    await expect
      .poll(async () => (await cluster.client.list(EVENTS, { namespace })).items)
      .toMatchObject([
        {
          reason: "FailedToProxy",
          involvedObject: { name: "second" },
          message: expect.stringContaining("192.0.2.1 . tcp . 80 is taken by default/first"),
        },
      ]);
  });

  it("records a service's event again before the event expires", async () => {
    const real = realClock();
    const isReminder = (delayMs: number): boolean => delayMs >= 600_000 && delayMs < 3_600_000;
    const clock: Clock = {
      wallMs: () => real.wallMs(),
      monotonicMs: () => real.monotonicMs(),
      schedule: (delayMs, run) => real.schedule(isReminder(delayMs) ? 100 : delayMs, run),
    };
    const spec = { externalIPs: ["192.0.2.1"] };
    await createService("first", "10.1.0.1", spec);
    await start({}, clock);
    await createService("second", "10.1.0.2", spec);
    const count = async () => (await cluster.client.list(EVENTS, { namespace })).items[0]?.count;
    await expect.poll(count).toBeGreaterThan(1);
  });

  it("uses the requested proxy mode, or the best available one", async () => {
    expect((await start({ mode: "userspace" })).mode).toBe("userspace");
    const entrance = ["/nowhere/enter"];
    expect((await start({ entrance })).mode).toBe("userspace");
    await expect(start({ entrance, mode: "nftables" })).rejects.toThrow(
      "Cannot run /nowhere/enter",
    );
  });
});
