import { describe, expect, it } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { type AnyObject, WAIT_MS } from "./api.ts";
import { expectLifecycle, replaceCurrent } from "./lifecycle.ts";
import { workloadSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

const selector = { matchLabels: { app: "web" } };

describe.concurrent("disruption budgets", () => {
  const cluster = testCluster();

  const budgets = (namespace: string): string =>
    `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`;

  /** Runs pods that a budget covers. Returns the paths of the budget and of the namespace. */
  async function createPodsWithBudget(
    replicas: number,
    minAvailable: number,
  ): Promise<[string, string]> {
    const { api } = cluster;
    const { name, path } = await api.namespace();
    await api.create(budgets(name), {
      metadata: { name: "web" },
      spec: { minAvailable, selector },
    });
    await api.create(`/apis/apps/v1/namespaces/${name}/replicasets`, {
      metadata: { name: "web" },
      spec: { replicas, ...workloadSpec("web") },
    });
    const budget = `${budgets(name)}/web`;
    await api.waitUntil(budget, ({ status }) => {
      expect(status).toMatchObject({ currentHealthy: replicas });
    });
    return [budget, path];
  }

  // Kubernetes: DisruptionController Listing PodDisruptionBudgets for all namespaces should list and delete a collection of PodDisruptionBudgets
  it("budgets support every verb", async () => {
    const { name } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: budgets(name),
      sample: { spec: { minAvailable: "1%", selector } },
      change: { spec: { minAvailable: 2 } },
    });
  });

  // Kubernetes: DisruptionController should create a PodDisruptionBudget
  it("a budget is updated and patched", async () => {
    const { api } = cluster;
    const { name } = await api.namespace();
    const budget = `${budgets(name)}/web`;
    const spec = (minAvailable: string): object => ({ spec: { minAvailable, selector } });
    await api.create(budgets(name), { metadata: { name: "web" }, ...spec("1%") });
    const updated = await replaceCurrent(api, budget, {}, spec("2%"));
    expect(updated.spec).toMatchObject({ minAvailable: "2%" });
    const patched = await api.patch(budget, { spec: { minAvailable: "3%" } });
    expect(patched.spec).toMatchObject({ minAvailable: "3%" });
    expect(Number(patched.metadata.resourceVersion)).toBeGreaterThan(
      Number(updated.metadata.resourceVersion),
    );
    await api.remove(budget);
    await api.waitUntilGone(budget);
  });

  // Kubernetes: DisruptionController should observe PodDisruptionBudget status updated
  it("a budget reports how many of its pods may be disrupted", async () => {
    const [budget] = await createPodsWithBudget(3, 1);
    expect((await cluster.api.get(budget)).status).toMatchObject({
      disruptionsAllowed: 2,
      desiredHealthy: 1,
      expectedPods: 3,
    });
  });

  // Kubernetes: DisruptionController should update/patch PodDisruptionBudget status
  it("a budget's status can be updated and patched", async () => {
    const { api } = cluster;
    const [budget, namespace] = await createPodsWithBudget(1, 1);
    const [pod] = await api.items(`${namespace}/pods`);
    const disruptedPods = { [pod?.metadata.name ?? ""]: new Date().toISOString() };
    await retryUntil("the status is replaced", WAIT_MS, async () => {
      const { status, ...rest } = await api.get(budget);
      await api.replace(`${budget}/status`, { ...rest, status: { ...status, disruptedPods } });
    });
    const updated = await api.get(`${budget}/status`);
    expect(Object.keys(updated.status?.["disruptedPods"] ?? {})).toEqual([pod?.metadata.name]);
    const patched = await api.patch(`${budget}/status`, { status: { disruptedPods: null } });
    expect(patched.status).not.toHaveProperty("disruptedPods");
  });

  // Kubernetes: DisruptionController should block an eviction until the PDB is updated to allow it
  it("a pod is evicted as soon as its budget allows it, and not before", async () => {
    const { api } = cluster;
    const [budget, namespace] = await createPodsWithBudget(3, 3);
    const evict = async (): Promise<AnyObject> => {
      const [pod] = await api.items(`${namespace}/pods`);
      const { name } = pod?.metadata ?? {};
      return api.create(`${namespace}/pods/${name}/eviction`, {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name },
      });
    };
    const refusal = { code: 429, reason: "TooManyRequests" };
    await expect(evict()).rejects.toMatchObject(refusal);
    await api.patch(budget, { spec: { minAvailable: 2 } });
    await retryUntil("the eviction is allowed", WAIT_MS, evict);
    const patched = await api.patch(budget, { spec: { minAvailable: null, maxUnavailable: 0 } });
    await api.waitUntil(budget, ({ status }) => {
      const { generation } = patched.metadata;
      expect(status).toMatchObject({ observedGeneration: generation, currentHealthy: 3 });
    });
    await expect(evict()).rejects.toMatchObject(refusal);
  });
});
