import { describe, expect, it } from "vitest";
import type { Api } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint, replaceCurrent } from "./lifecycle.ts";
import { podSpec, workloadSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

const condition = { type: "Checked", status: "True", reason: "Test", message: "by a test" };
const statusOf = {
  patch: { conditions: [condition] },
  update: { conditions: [{ ...condition, status: "False" }] },
};

describe.concurrent("workloads", () => {
  const cluster = testCluster();

  async function collection(plural: string): Promise<string> {
    const { name } = await cluster.api.namespace();
    return `/apis/apps/v1/namespaces/${name}/${plural}`;
  }

  /** Creates an object and waits until its pods are ready. */
  async function createReady(path: string, spec: object, count: string): Promise<string> {
    const one = `${path}/web`;
    await cluster.api.create(path, { metadata: { name: "web" }, spec });
    await cluster.api.waitUntil(one, ({ status }) => {
      expect(status?.[count]).toBe(1);
    });
    return one;
  }

  // Kubernetes: ControllerRevision [Serial] should manage the lifecycle of a ControllerRevision
  it("controller revisions support every verb, and a daemon set owns a revision", async () => {
    const { api } = cluster;
    const path = await collection("controllerrevisions");
    await expectLifecycle(api, {
      path,
      sample: { data: { spec: { paused: true } }, revision: 1 },
      change: { revision: 2 },
    });
    const set = await api.create(path.replace("controllerrevisions", "daemonsets"), {
      metadata: { name: "web" },
      spec: workloadSpec("web"),
    });
    await api.waitUntil<{ readonly items: readonly object[] }>(path, ({ items }) => {
      expect(items).toMatchObject([
        { metadata: { ownerReferences: [{ uid: set.metadata.uid }] }, revision: 1 },
      ]);
    });
  });

  // Kubernetes: Daemon set [Serial] should list and delete a collection of DaemonSets
  it("daemon sets support every verb", async () => {
    await expectLifecycle(cluster.api, {
      path: await collection("daemonsets"),
      sample: { spec: workloadSpec("web") },
      change: { spec: { minReadySeconds: 1 } },
    });
  });

  // Kubernetes: Daemon set [Serial] should verify changes to a daemon set status
  it("a daemon set's status can be patched and updated", async () => {
    const path = await collection("daemonsets");
    const set = await createReady(path, workloadSpec("web"), "numberReady");
    await expectStatusEndpoint(cluster.api, set, statusOf);
  });

  // Kubernetes: Deployment should validate Deployment Status endpoints
  it("a deployment's status can be patched and updated", async () => {
    const path = await collection("deployments");
    const deployment = await createReady(path, workloadSpec("web"), "readyReplicas");
    await expectStatusEndpoint(cluster.api, deployment, statusOf);
  });

  // Kubernetes: ReplicaSet should validate Replicaset Status endpoints
  it("a replica set's status can be patched and updated", async () => {
    const path = await collection("replicasets");
    const set = await createReady(path, workloadSpec("web"), "readyReplicas");
    await expectStatusEndpoint(cluster.api, set, statusOf);
  });

  // Kubernetes: StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should validate Statefulset Status endpoints
  it("a stateful set's status can be patched and updated", async () => {
    const path = await collection("statefulsets");
    const set = await createReady(path, workloadSpec("web"), "readyReplicas");
    await expectStatusEndpoint(cluster.api, set, statusOf);
  });

  /**
   * Checks that the scale subresource accepts an update and a patch, and that the controller
   * follows.
   */
  async function expectScale(api: Api, path: string): Promise<void> {
    const scale = `${path}/scale`;
    expect(await api.get(scale)).toMatchObject({
      kind: "Scale",
      apiVersion: "autoscaling/v1",
      spec: { replicas: 1 },
      status: { replicas: 1 },
    });
    await replaceCurrent(api, scale, {}, { spec: { replicas: 2 } });
    await api.waitUntil(path, ({ spec, status }) => {
      expect(spec).toMatchObject({ replicas: 2 });
      expect(status).toMatchObject({ replicas: 2 });
    });
    expect(await api.patch(scale, { spec: { replicas: 3 } })).toMatchObject({
      spec: { replicas: 3 },
    });
    expect((await api.get(path)).spec).toMatchObject({ replicas: 3 });
  }

  // Kubernetes: Deployment Deployment should have a working scale subresource
  it("a deployment is scaled through its scale subresource", async () => {
    const path = await collection("deployments");
    await expectScale(cluster.api, await createReady(path, workloadSpec("web"), "replicas"));
  });

  // Kubernetes: ReplicaSet Replicaset should have a working scale subresource
  it("a replica set is scaled through its scale subresource", async () => {
    const path = await collection("replicasets");
    await expectScale(cluster.api, await createReady(path, workloadSpec("web"), "replicas"));
  });

  // Kubernetes: ReplicationController should get and update a ReplicationController scale
  it("a replication controller is scaled through its scale subresource", async () => {
    const { path } = await cluster.api.namespace();
    const labels = { app: "web" };
    const spec = { selector: labels, template: { metadata: { labels }, spec: podSpec() } };
    const controllers = `${path}/replicationcontrollers`;
    await expectScale(cluster.api, await createReady(controllers, spec, "replicas"));
  });

  // Kubernetes: ReplicaSet should list and delete a collection of ReplicaSets
  it("replica sets support every verb", async () => {
    await expectLifecycle(cluster.api, {
      path: await collection("replicasets"),
      sample: { spec: workloadSpec("web") },
      change: { spec: { replicas: 2 } },
    });
  });

  // Kubernetes: ReplicaSet Replace and Patch tests
  it("a replica set updates its pods after it is scaled and patched", async () => {
    const { api } = cluster;
    const path = await collection("replicasets");
    const set = await createReady(path, workloadSpec("web"), "readyReplicas");
    const { spec } = await api.get(set);
    await replaceCurrent(api, set, {}, { spec: { ...spec, replicas: 3 } });
    await api.waitUntil(set, ({ status }) => {
      expect(status).toMatchObject({ readyReplicas: 3 });
    });
    const template = { spec: { containers: [{ name: "main", image: "other" }] } };
    const patched = await api.patch(
      set,
      { metadata: { labels: { patched: "yes" } }, spec: { replicas: 4, template } },
      "strategic-merge-patch",
    );
    expect(patched).toMatchObject({ metadata: { labels: { patched: "yes" } }, spec: { template } });
    await api.waitUntil(set, ({ status }) => {
      expect(status).toMatchObject({ readyReplicas: 4 });
    });
  });

  // Kubernetes: StatefulSet Basic StatefulSet functionality [StatefulSetBasic] should list, patch and delete a collection of StatefulSets
  it("stateful sets support every verb", async () => {
    await expectLifecycle(cluster.api, {
      path: await collection("statefulsets"),
      sample: { spec: workloadSpec("web") },
      change: { spec: { replicas: 2 } },
    });
  });
});
