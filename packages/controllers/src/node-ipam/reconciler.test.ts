import { NODES } from "@sagong/api";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { NODE_MASK_SIZES } from "./node-ranges.ts";
import { NodeIpamController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  const settings = { clusterCidrs: ["10.244.0.0/23", "fd00::/48"], maskSizes: NODE_MASK_SIZES };
  cluster = await openControllerCluster({
    before: async (client) => {
      const spec = { podCIDR: "10.244.0.0/24", podCIDRs: ["10.244.0.0/24"] };
      await client.create(NODES, { metadata: { name: "old" }, spec });
    },
    controllers: (context, events) => [new NodeIpamController(context, events, settings)],
  });
});
afterEach(() => cluster.close());

const add = (name: string) => cluster.client.create(NODES, { metadata: { name } });
const getPodCidrs = async (name: string): Promise<readonly string[] | undefined> =>
  (await cluster.client.get(NODES, { name })).spec?.podCIDRs;

describe("NodeIpamController", () => {
  it("gives a new node a unique range of each IP family", async () => {
    await add("new");
    await cluster.elapse(100);
    expect((await cluster.client.get(NODES, { name: "new" })).spec).toMatchObject({
      podCIDR: "10.244.1.0/24",
      podCIDRs: ["10.244.1.0/24", "fd00::/64"],
    });
    expect(await getPodCidrs("old")).toEqual(["10.244.0.0/24"]);
  });

  it("reports when no range is free, and reuses the range of a deleted node", async () => {
    await add("new");
    await cluster.elapse(100);
    await add("late");
    await cluster.elapse(100);
    expect(await getPodCidrs("late")).toBeUndefined();
    await cluster.client.delete(NODES, { name: "old" });
    await cluster.elapse(11_000);
    expect((await getPodCidrs("late"))?.[0]).toBe("10.244.0.0/24");
    expect(await cluster.events()).toEqual([
      "CIDRNotAvailable: Node late status is now: CIDRNotAvailable",
    ]);
  });
});
