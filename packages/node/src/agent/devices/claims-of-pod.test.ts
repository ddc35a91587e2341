import { PODS, RESOURCE_CLAIMS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { consumerOf } from "@sagong/api/types";
import { VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it } from "vitest";
import { claimsWithDevices } from "./claims-of-pod.ts";

let cluster: MemoryCluster;
beforeEach(async () => {
  cluster = await openMemoryCluster({ clock: new VirtualClock() });
});
afterEach(() => cluster.close());

it("a pod waits until its claim exists, is allocated, and is reserved for it", async () => {
  const { client } = cluster;
  const pod: Pod = await client.create(PODS, {
    metadata: { namespace: "default", name: "p" },
    spec: {
      nodeName: "n",
      containers: [{ name: "c", image: "i" }],
      resourceClaims: [{ name: "gpu", resourceClaimName: "one" }],
    },
  });
  const required = () => claimsWithDevices(pod, { client, signal: new AbortController().signal });
  const key = { namespace: "default", name: "one" };
  await expect(required()).rejects.toThrow('resourceclaim.resource.k8s.io "one" not found');
  const requests = [{ name: "gpu", exactly: { deviceClassName: "gpu" } }];
  await client.create(RESOURCE_CLAIMS, { metadata: key, spec: { devices: { requests } } });
  await expect(required()).rejects.toThrow("ResourceClaim default/one has no devices yet");
  const write = (status: object) =>
    client.patch(RESOURCE_CLAIMS, key, { status }, { type: "merge", subresource: "status" });
  const results = [{ request: "gpu", driver: "a.com", pool: "p", device: "d" }];
  await write({ allocation: { devices: { results } } });
  await expect(required()).rejects.toThrow("ResourceClaim default/one is not reserved for the pod");
  await write({ reservedFor: [consumerOf(pod)] });
  await required();
});
