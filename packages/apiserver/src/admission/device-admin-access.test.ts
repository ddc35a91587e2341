import { NAMESPACES, RESOURCE_CLAIMS } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import { openMemoryCluster, advanceUntilSettled } from "@sagong/insight/fork";
import { expect, it } from "vitest";

it("only a labelled namespace may request admin access to devices", async () => {
  const clock = new VirtualClock();
  const cluster = await advanceUntilSettled(clock, openMemoryCluster({ clock }));
  const labels = { "resource.kubernetes.io/admin-access": "true" };
  await cluster.client.create(NAMESPACES, { metadata: { name: "admins", labels } });
  const exactly = { deviceClassName: "gpu", adminAccess: true };
  const claimIn = (namespace: string) =>
    cluster.client.create(RESOURCE_CLAIMS, {
      metadata: { namespace, name: "watch" },
      spec: { devices: { requests: [{ name: "all", exactly }] } },
    });
  await expect(claimIn("default")).rejects.toThrow(
    'ResourceClaim.resource.k8s.io "watch" is invalid: spec.devices.requests[0].adminAccess: Forbidden: ' +
      "admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on the containing namespace",
  );
  expect((await claimIn("admins")).metadata.name).toBe("watch");
  await cluster.close();
});
