import { ENDPOINT_SLICES, ENDPOINTS } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ServerEndpoints } from "./server-endpoints.ts";

const KUBERNETES = { namespace: "default", name: "kubernetes" };

let cluster: MemoryCluster;
beforeEach(async () => {
  cluster = await openMemoryCluster({ clock: realClock() });
});
afterEach(() => cluster.close());

async function readAddresses(): Promise<unknown> {
  const { subsets = [] } = await cluster.client.get(ENDPOINTS, KUBERNETES);
  const slice = await cluster.client.get(ENDPOINT_SLICES, KUBERNETES);
  const listed = subsets.flatMap((subset) => subset.addresses?.map(({ ip }) => ip) ?? []);
  expect(slice.endpoints.flatMap((one) => one.addresses)).toEqual(listed);
  return listed;
}

it("the `kubernetes` service lists all running API servers, and no stopped server", async () => {
  const [first, second] = ["10.0.0.1", "10.0.0.2"].map(
    (address) => new ServerEndpoints({ address, port: 6443 }, cluster),
  );
  await first?.renew();
  expect(await readAddresses()).toEqual(["10.0.0.1"]);
  await second?.renew();
  await first?.renew();
  expect(await readAddresses()).toEqual(["10.0.0.1", "10.0.0.2"]);
  await first?.leave();
  expect(await readAddresses()).toEqual(["10.0.0.2"]);
  // The last server stays listed, so that clients find it again after a restart.
  await second?.leave();
  expect(await readAddresses()).toEqual(["10.0.0.2"]);
});

it("unchanged endpoints are not written again", async () => {
  const server = new ServerEndpoints({ address: "10.0.0.1", port: 6443 }, cluster);
  await server.renew();
  const version = async () =>
    (await cluster.client.get(ENDPOINTS, KUBERNETES)).metadata.resourceVersion;
  const before = await version();
  await server.renew();
  expect(await version()).toBe(before);
});
