import { PERSISTENT_VOLUME_CLAIMS as CLAIMS, PODS } from "@sagong/api";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EphemeralVolumeController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new EphemeralVolumeController(context, events)],
  });
});
afterEach(() => cluster.close());

const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const runPod = (name: string) => {
  const volumeClaimTemplate = { metadata: { labels: { app: name } }, spec };
  return cluster.client.create(PODS, {
    metadata: { namespace: "default", name },
    spec: {
      containers: [{ name: "c", image: "i" }],
      volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate } }],
    },
  });
};
const claimKey = (pod: string) => ({ namespace: "default", name: `${pod}-scratch` });

describe("EphemeralVolumeController", () => {
  it("creates a claim owned by the pod, and recreates it after deletion", async () => {
    const pod = await runPod("web");
    await cluster.elapse(100);
    const claim = await cluster.client.get(CLAIMS, claimKey("web"));
    expect(claim.metadata.labels).toEqual({ app: "web" });
    const owner = { kind: "Pod", name: "web", uid: pod.metadata.uid, controller: true };
    expect(claim.metadata.ownerReferences).toMatchObject([owner]);
    // Removes the finalizer. Normally the volume controller does this, but it does not run in this
    // test.
    const patch = { metadata: { finalizers: null } };
    await cluster.client.patch(CLAIMS, claimKey("web"), patch, { type: "merge" });
    await cluster.client.delete(CLAIMS, claimKey("web"));
    await cluster.elapse(100);
    const next = await cluster.client.get(CLAIMS, claimKey("web"));
    expect(next.metadata.uid).not.toBe(claim.metadata.uid);
  });

  it("reports and keeps an existing claim with the same name if the pod does not own it", async () => {
    await cluster.client.create(CLAIMS, { metadata: claimKey("web"), spec });
    await cluster.elapse(100);
    await runPod("web");
    await cluster.elapse(100);
    expect(await cluster.events()).toContain(
      "FailedBinding: ephemeral volume scratch: PVC default/web-scratch was not created for pod default/web (pod is not owner)",
    );
  });
});
