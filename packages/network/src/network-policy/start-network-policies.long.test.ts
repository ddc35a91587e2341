import { NETWORK_POLICIES, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Nftables } from "../nftables/nftables.ts";
import {
  type NetworkPolicyOptions,
  type RunningNetworkPolicies,
  startNetworkPolicies,
} from "./start-network-policies.ts";

const clock = realClock();
const namespace = "default";
const TABLE = "sagong-policies";

describe.skipIf(!canCreateNetworkNamespaces())("startNetworkPolicies()", () => {
  let network: NetworkNamespace;
  let cluster: MemoryCluster;
  let nftables: Nftables;
  let stops: (() => Promise<void>)[];
  beforeEach(async () => {
    network = await NetworkNamespace.open();
    cluster = await openMemoryCluster({ clock });
    nftables = new Nftables({ command: [...network.entrance, "nft"] });
    stops = [() => network.close(), () => cluster.close()];
  });
  afterEach(async () => {
    for (const stop of stops.toReversed()) await stop();
  });

  async function start(options: NetworkPolicyOptions = {}): Promise<RunningNetworkPolicies> {
    const running = await startNetworkPolicies(
      { nftables, ...options },
      { client: cluster.client, clock, random: seededRandom(1), logger: silentLogger },
    );
    stops.push(() => running.close());
    return running;
  }

  const createPolicy = (name: string): Promise<unknown> =>
    cluster.client.create(NETWORK_POLICIES, {
      metadata: { namespace, name },
      spec: { podSelector: {} },
    });
  const createPod = async (name: string): Promise<Pod> =>
    cluster.client.create(PODS, {
      metadata: { namespace, name },
      spec: { containers: [{ name: "main", image: "main" }] },
    });
  const placePod = (name: string, ip: string): Promise<unknown> =>
    cluster.client.patch(
      PODS,
      { namespace, name },
      { status: { podIPs: [{ ip }], podIP: ip } },
      {
        type: "merge",
        subresource: "status",
      },
    );
  const held = (): Promise<string> => nftables.run(`list map inet ${TABLE} held-ingress4`);

  it("enforces policies as pods and policies are created and deleted", async () => {
    await createPolicy("deny");
    await createPod("early");
    await placePod("early", "10.0.0.1");
    const running = await start();
    await running.synced;
    expect(await held()).toContain("10.0.0.1");
    await createPod("late");
    await placePod("late", "10.0.0.2");
    await vi.waitFor(async () => expect(await held()).toContain("10.0.0.2"));
    await cluster.client.delete(NETWORK_POLICIES, { namespace, name: "deny" });
    await vi.waitFor(async () => expect(await held()).not.toContain("10.0.0."));
  });

  it("admit() isolates a pod that has no address in its status yet", async () => {
    const running = await start();
    await createPolicy("deny");
    const pod = await createPod("new");
    await vi.waitFor(async () => {
      await running.admit(pod, ["10.0.0.3"]);
      expect(await held()).toContain("10.0.0.3");
    });
    await cluster.client.patch(
      PODS,
      { namespace, name: "new" },
      { metadata: { labels: { a: "b" } } },
      { type: "merge" },
    );
    await createPod("other");
    await placePod("other", "10.0.0.4");
    await vi.waitFor(async () => expect(await held()).toContain("10.0.0.4"));
    expect(await held()).toContain("10.0.0.3");
  });

  it("recreates the table after it was deleted", async () => {
    await createPolicy("deny");
    const running = await start();
    await running.synced;
    await nftables.run(`delete table inet ${TABLE}`);
    await createPod("next");
    await placePod("next", "10.0.0.5");
    await vi.waitFor(async () => expect(await held()).toContain("10.0.0.5"));
  });

  it("leaves the policies in force after close()", async () => {
    await createPolicy("deny");
    await createPod("runs-on");
    await placePod("runs-on", "10.0.0.6");
    const running = await start();
    await running.synced;
    await running.close();
    expect(await held()).toContain("10.0.0.6");
  });

  it("fails with a clear error if nft is missing", async () => {
    const missing = new Nftables({ command: ["/nowhere/nft"] });
    await expect(start({ nftables: missing })).rejects.toThrow("expected the package nftables");
  });
});
