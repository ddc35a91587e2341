import { SERVICES } from "@sagong/api";
import { SERVICE_CIDRS } from "@sagong/api/kinds";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ServiceCidrController } from "./reconciler.ts";

let cluster: ControllerCluster;
const WEB = { namespace: "default", name: "web" };

beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new ServiceCidrController(context)],
  });
  await addRange("more", "10.8.0.0/24");
  const spec = { clusterIP: "10.8.0.5", ports: [{ port: 80 }] };
  await cluster.client.create(SERVICES, { metadata: WEB, spec });
});
afterEach(() => cluster.close());

async function addRange(name: string, range: string): Promise<void> {
  await cluster.client.create(SERVICE_CIDRS, { metadata: { name }, spec: { cidrs: [range] } });
  await cluster.elapse(1_000);
}

async function listStates(): Promise<readonly string[]> {
  const { items } = await cluster.client.list(SERVICE_CIDRS);
  return items.map(({ metadata, status }) => `${metadata.name} ${status?.conditions?.[0]?.status}`);
}

it("marks a range as ready, and deletes it only after its last service", async () => {
  expect(await listStates()).toEqual(["more True"]);
  await cluster.client.delete(SERVICE_CIDRS, { name: "more" });
  await cluster.elapse(60_000);
  expect(await listStates()).toEqual(["more False"]);
  await cluster.client.delete(SERVICES, WEB);
  await cluster.elapse(1_000);
  expect(await listStates()).toEqual([]);
});

it("deletes a range after a grace period if another range contains its addresses", async () => {
  await cluster.client.delete(SERVICE_CIDRS, { name: "more" });
  await addRange("wide", "10.8.0.0/16");
  expect(await listStates()).toEqual(["more False", "wide True"]);
  await cluster.elapse(10_000);
  expect(await listStates()).toEqual(["wide True"]);
});
