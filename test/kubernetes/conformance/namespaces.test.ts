import { describe, expect, it } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { WAIT_MS } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint, replaceCurrent } from "./lifecycle.ts";
import { testCluster } from "./test-cluster.ts";

describe.concurrent("namespaces and their limits", () => {
  const cluster = testCluster();

  // Kubernetes: Namespaces [Serial] should apply a finalizer to a Namespace
  it("a namespace's finalizers can be added and removed through its subresource", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const finalizers = ["kubernetes", "example.com/wait"];
    const namespace = await api.get(path);
    const longer = await api.replace(`${path}/finalize`, { ...namespace, spec: { finalizers } });
    expect(longer.spec).toEqual({ finalizers });
    await api.remove(path);
    const waiting = await api.waitUntil(path, ({ spec }) => {
      expect(spec).toEqual({ finalizers: ["example.com/wait"] });
    });
    expect(waiting.status).toMatchObject({ phase: "Terminating" });
    await api.replace(`${path}/finalize`, { ...waiting, spec: { finalizers: [] } });
    await api.waitUntilGone(path);
  });

  // Kubernetes: Namespaces [Serial] should apply an update to a Namespace
  it("a namespace can be updated", async () => {
    const { path } = await cluster.api.namespace();
    const updated = await replaceCurrent(cluster.api, path, { labels: { team: "east" } });
    expect(updated.metadata.labels).toMatchObject({ team: "east" });
  });

  // Kubernetes: Namespaces [Serial] should apply changes to a namespace status
  it("a namespace's status can be patched and updated", async () => {
    const { path } = await cluster.api.namespace();
    const condition = { type: "Checked", status: "True", reason: "Test", message: "by a test" };
    await expectStatusEndpoint(cluster.api, path, {
      patch: { conditions: [condition] },
      update: { conditions: [{ ...condition, status: "False" }] },
    });
  });

  // Kubernetes: OrderedNamespaceDeletion namespace deletion should delete pod first
  it("a deleted namespace keeps its other objects until its pods are gone", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const containers = [{ name: "main", image: "none", command: ["sleep", "infinity"] }];
    const finalizers = ["example.com/wait"];
    await api.create(`${path}/pods`, {
      metadata: { name: "held", finalizers },
      spec: { terminationGracePeriodSeconds: 0, containers },
    });
    await api.create(`${path}/configmaps`, { metadata: { name: "used", finalizers } });
    await api.remove(path);
    await api.waitUntil(path, ({ status }) => {
      expect(status?.["conditions"]).toContainEqual(
        expect.objectContaining({ type: "NamespaceContentRemaining", status: "True" }),
      );
    });
    expect((await api.get(`${path}/pods/held`)).metadata).toHaveProperty("deletionTimestamp");
    expect((await api.get(`${path}/configmaps/used`)).metadata).not.toHaveProperty(
      "deletionTimestamp",
    );
    await api.patch(`${path}/pods/held`, { metadata: { finalizers: null } });
    await api.waitUntil(`${path}/configmaps/used`, ({ metadata }) => {
      expect(metadata).toHaveProperty("deletionTimestamp");
    });
    await api.patch(`${path}/configmaps/used`, { metadata: { finalizers: null } });
    await api.waitUntilGone(path);
  });

  // Kubernetes: ResourceQuota should manage the lifecycle of a ResourceQuota
  it("resource quotas support every verb", async () => {
    const { path } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `${path}/resourcequotas`,
      sample: { spec: { hard: { pods: "5" } } },
      change: { spec: { hard: { pods: "6" } } },
    });
  });

  // Kubernetes: ResourceQuota should apply changes to a resourcequota status
  it("a resource quota's status can be patched and updated, and the controller then corrects it", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const quota = `${path}/resourcequotas/small`;
    const hard = { configmaps: "50" };
    await api.create(`${path}/resourcequotas`, { metadata: { name: "small" }, spec: { hard } });
    await api.waitUntil(quota, ({ status }) => {
      expect(status).toMatchObject({ hard });
    });
    await expectStatusEndpoint(api, quota, {
      patch: { hard: { configmaps: "60" } },
      update: { hard: { configmaps: "70" } },
    });
    await retryUntil("the controller corrects the status", WAIT_MS, async () => {
      expect((await api.get(quota)).status).toMatchObject({ hard });
    });
  });

  // Kubernetes: LimitRange should list, patch and delete a LimitRange by collection
  it("limit ranges support every verb", async () => {
    const { path } = await cluster.api.namespace();
    const limits = (cpu: string): object => ({
      spec: { limits: [{ type: "Container", max: { cpu } }] },
    });
    await expectLifecycle(cluster.api, {
      path: `${path}/limitranges`,
      sample: limits("500m"),
      change: limits("600m"),
    });
  });
});
