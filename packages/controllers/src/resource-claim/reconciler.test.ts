import { PODS, RESOURCE_CLAIM_TEMPLATES, RESOURCE_CLAIMS as CLAIMS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ResourceClaim } from "@sagong/api/gen/resource-v1";
import { CLAIM_FINALIZER, consumerOf } from "@sagong/api/types";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { ResourceClaimController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new ResourceClaimController(context, events)],
  });
});
afterEach(() => cluster.close());

const keyOf = (name: string) => ({ namespace: "default", name });
const SPEC = { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] } };
const makeTemplate = () =>
  cluster.client.create(RESOURCE_CLAIM_TEMPLATES, {
    metadata: keyOf("one-gpu"),
    spec: { spec: SPEC },
  });
const makePod = (name: string, source: object, nodeName?: string): Promise<Pod> =>
  cluster.client.create(PODS, {
    metadata: keyOf(name),
    spec: {
      ...(nodeName ? { nodeName } : {}),
      containers: [{ name: "c", image: "i" }],
      resourceClaims: [{ name: "gpu", ...source }],
    },
  });
const claims = async (): Promise<readonly ResourceClaim[]> =>
  (await cluster.client.list(CLAIMS)).items;

async function allocateClaim(claim: ResourceClaim, users: readonly Pod[]): Promise<void> {
  const metadata = { finalizers: [CLAIM_FINALIZER] };
  const key = keyOf(claim.metadata.name ?? "");
  await cluster.client.patch(CLAIMS, key, { metadata }, { type: "merge" });
  const devices = { results: [{ request: "gpu", driver: "a.com", pool: "p", device: "d" }] };
  const status = { allocation: { devices }, reservedFor: users.map(consumerOf) };
  await cluster.client.patch(CLAIMS, key, { status }, { type: "merge", subresource: "status" });
}

describe("ResourceClaimController", () => {
  it("creates a pod's claim once its template exists, and deletes it after the pod", async () => {
    const pod = await makePod("web", { resourceClaimTemplateName: "one-gpu" }, "n");
    await cluster.elapse(100);
    const missing = 'resourceclaimtemplate.resource.k8s.io "one-gpu" not found';
    expect(await cluster.events()).toContain(
      `FailedResourceClaimCreation: PodResourceClaim gpu: resource claim template "one-gpu": ${missing}`,
    );
    await makeTemplate();
    await cluster.elapse(100);
    const [claim] = await claims();
    const { status } = await cluster.client.get(PODS, keyOf("web"));
    const name = claim?.metadata.name;
    expect(name).toMatch(/^web-gpu-.{5}$/);
    expect(status?.resourceClaimStatuses).toEqual([{ name: "gpu", resourceClaimName: name }]);
    if (claim) await allocateClaim(claim, [pod]);
    const ended = { status: { phase: "Succeeded" } };
    const options = { type: "merge", subresource: "status" } as const;
    await cluster.client.patch(PODS, keyOf("web"), ended, options);
    await cluster.elapse(100);
    expect(await claims()).toEqual([]);
  });

  it("deallocates a shared claim when its last pod is gone", async () => {
    const claim = await cluster.client.create(CLAIMS, { metadata: keyOf("shared"), spec: SPEC });
    const pods = [
      await makePod("a", { resourceClaimName: "shared" }, "n"),
      await makePod("b", { resourceClaimName: "shared" }, "n"),
    ];
    await allocateClaim(claim, pods);
    const remove = async (name: string): Promise<ResourceClaim | undefined> => {
      await cluster.client.delete(PODS, keyOf(name), { gracePeriodSeconds: 0 });
      await cluster.elapse(100);
      return (await claims())[0];
    };
    expect((await remove("a"))?.status?.reservedFor).toMatchObject([{ name: "b" }]);
    const free = await remove("b");
    expect(free?.status ?? {}).toEqual({});
    expect(free?.metadata.finalizers ?? []).toEqual([]);
  });

  it("reserves a claim for a pod that bypassed the scheduler", async () => {
    const claim = await cluster.client.create(CLAIMS, { metadata: keyOf("shared"), spec: SPEC });
    await allocateClaim(claim, []);
    await makePod("a", { resourceClaimName: "shared" }, "n");
    await cluster.elapse(100);
    expect((await claims())[0]?.status?.reservedFor).toMatchObject([{ name: "a" }]);
  });
});
