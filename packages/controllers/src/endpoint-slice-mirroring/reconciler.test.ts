import { ENDPOINT_SLICES, ENDPOINTS, SERVICES } from "@sagong/api";
import type { Endpoints } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EndpointSliceMirroringController } from "./reconciler.ts";

const KEY = { namespace: "default", name: "db" };
const ENDPOINTS_OF_DB: Endpoints = {
  metadata: { ...KEY, labels: { team: "a" }, annotations: { note: "n" } },
  subsets: [
    {
      addresses: [{ ip: "10.1.0.1" }, { ip: "2001:db8::1" }],
      notReadyAddresses: [{ ip: "10.1.0.2" }],
      ports: [{ port: 5432, protocol: "TCP" }],
    },
  ],
};

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new EndpointSliceMirroringController(context, events)],
  });
  await cluster.client.create(SERVICES, { metadata: KEY, spec: { ports: [{ port: 5432 }] } });
});
afterEach(() => cluster.close());

const slices = async (): Promise<readonly EndpointSlice[]> => {
  await cluster.elapse(100);
  return (await cluster.client.list(ENDPOINT_SLICES, { namespace: "default" })).items;
};

describe("EndpointSliceMirroringController", () => {
  it("mirrors the Endpoints of a service without a selector, and follows changes", async () => {
    await cluster.client.create(ENDPOINTS, ENDPOINTS_OF_DB);
    const made = await slices();
    const shown = made.map(({ addressType, endpoints, ports }) => ({
      addressType,
      endpoints: endpoints.map(({ addresses, conditions }) => [addresses[0], conditions?.ready]),
      ports: ports?.map(({ port }) => port),
    }));
    expect(shown.toSorted((a, b) => (a.addressType < b.addressType ? -1 : 1))).toEqual([
      {
        addressType: "IPv4",
        endpoints: [
          ["10.1.0.1", true],
          ["10.1.0.2", false],
        ],
        ports: [5432],
      },
      { addressType: "IPv6", endpoints: [["2001:db8::1", true]], ports: [5432] },
    ]);
    expect(made[0]?.metadata).toMatchObject({
      labels: {
        team: "a",
        "kubernetes.io/service-name": "db",
        "endpointslice.kubernetes.io/managed-by": "endpointslicemirroring-controller.k8s.io",
      },
      annotations: { note: "n" },
      ownerReferences: [{ kind: "Endpoints", name: "db", controller: true }],
    });
    const generations = made.map(({ metadata }) => metadata.resourceVersion);
    expect((await slices()).map(({ metadata }) => metadata.resourceVersion)).toEqual(generations);
    const subsets = [{ addresses: [{ ip: "10.1.0.3" }], ports: [{ port: 5432 }] }];
    await cluster.client.patch(ENDPOINTS, KEY, { subsets }, { type: "merge" });
    expect((await slices()).map(({ endpoints }) => endpoints[0]?.addresses)).toEqual([
      ["10.1.0.3"],
    ]);
  });

  it.each<readonly [string, () => Promise<unknown>]>([
    ["the Endpoints are deleted", () => cluster.client.delete(ENDPOINTS, KEY)],
    ["the service is deleted", () => cluster.client.delete(SERVICES, KEY)],
    [
      "the service gets a selector",
      () => {
        const spec = { selector: { app: "db" } };
        return cluster.client.patch(SERVICES, KEY, { spec }, { type: "merge" });
      },
    ],
    [
      "mirroring is turned off",
      () => {
        const labels = { "endpointslice.kubernetes.io/skip-mirror": "true" };
        return cluster.client.patch(ENDPOINTS, KEY, { metadata: { labels } }, { type: "merge" });
      },
    ],
  ])("deletes mirrored slices when %s", async (_, change) => {
    await cluster.client.create(ENDPOINTS, ENDPOINTS_OF_DB);
    expect(await slices()).toHaveLength(2);
    await change();
    expect(await slices()).toEqual([]);
  });

  it("mirrors at most 1,000 addresses of a subset, and reports the rest", async () => {
    const addresses = Array.from({ length: 1_002 }, (_, i) => ({
      ip: `10.2.${i >> 8}.${i & 255}`,
    }));
    const subsets = [{ addresses, ports: [{ port: 80 }] }];
    await cluster.client.create(ENDPOINTS, { metadata: KEY, subsets });
    expect((await slices())[0]?.endpoints).toHaveLength(1_000);
    expect(await cluster.events()).toEqual([
      "TooManyAddressesToMirror: A max of 1000 addresses can be mirrored to EndpointSlices per Endpoints subset. 2 addresses were skipped",
    ]);
  });
});
