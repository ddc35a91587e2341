import { describe, expect, it } from "vitest";
import { expectLifecycle, expectStatusEndpoint, replaceCurrent } from "./lifecycle.ts";
import { testCluster } from "./test-cluster.ts";

const FLOW_CONTROL = "/apis/flowcontrol.apiserver.k8s.io/v1";
const condition = {
  type: "Dangling",
  status: "True",
  reason: "Test",
  message: "by a test",
  lastTransitionTime: "2026-01-01T00:00:00Z",
};
const statusOf = {
  patch: { conditions: [condition] },
  update: { conditions: [{ ...condition, status: "False" }] },
};

describe.concurrent("configuration objects", () => {
  const cluster = testCluster();

  // Kubernetes: API priority and fairness should support FlowSchema API operations
  it("flow schemas support every verb, and have a status", async () => {
    const path = `${FLOW_CONTROL}/flowschemas`;
    const sample = {
      spec: {
        priorityLevelConfiguration: { name: "global-default" },
        matchingPrecedence: 9_000,
        distinguisherMethod: { type: "ByUser" },
      },
    };
    const change = { spec: { matchingPrecedence: 9_001 } };
    await expectLifecycle(cluster.api, { path, sample, change });
    await cluster.api.create(path, { metadata: { name: "status" }, ...sample });
    await expectStatusEndpoint(cluster.api, `${path}/status`, statusOf);
  });

  // Kubernetes: API priority and fairness should support PriorityLevelConfiguration API operations
  it("priority levels support every verb, and have a status", async () => {
    const path = `${FLOW_CONTROL}/prioritylevelconfigurations`;
    const limited = { nominalConcurrencyShares: 2, limitResponse: { type: "Reject" } };
    const sample = { spec: { type: "Limited", limited } };
    const change = { spec: { limited: { nominalConcurrencyShares: 4 } } };
    await expectLifecycle(cluster.api, { path, sample, change });
    await cluster.api.create(path, { metadata: { name: "status" }, ...sample });
    await expectStatusEndpoint(cluster.api, `${path}/status`, statusOf);
  });

  // Kubernetes: Events should manage the lifecycle of an event
  it("events support every verb, and their message can be changed", async () => {
    const { name, path } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `${path}/events`,
      sample: {
        involvedObject: { kind: "Pod", name: "none", namespace: name },
        type: "Normal",
        reason: "Test",
        message: "first",
      },
      change: { message: "second" },
    });
  });

  // Kubernetes: PodTemplates should replace a pod template
  it("a pod template is replaced", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const template = (image: string): object => ({
      metadata: { labels: { app: "a" } },
      spec: { containers: [{ name: "main", image }] },
    });
    const templates = `${path}/podtemplates`;
    await api.create(templates, { metadata: { name: "a" }, template: template("one") });
    await replaceCurrent(api, `${templates}/a`, {}, { template: template("two") });
    expect(await api.get(`${templates}/a`)).toMatchObject({ template: template("two") });
  });

  // Kubernetes: ConfigMap should update ConfigMap successfully
  it("a config map is updated", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    await api.create(`${path}/configmaps`, { metadata: { name: "a" }, data: { key: "one" } });
    await replaceCurrent(api, `${path}/configmaps/a`, {}, { data: { key: "two" } });
    expect(await api.get(`${path}/configmaps/a`)).toMatchObject({ data: { key: "two" } });
  });

  /**
   * Makes an object immutable. Its data and `immutable` must then be fixed, while metadata changes
   * and deletion still work.
   */
  async function expectImmutable(collection: string): Promise<void> {
    const { api } = cluster;
    const { path } = await api.namespace();
    const one = `${path}/${collection}/a`;
    const data = (text: string): object => ({
      data: { key: Buffer.from(text).toString("base64") },
    });
    await api.create(`${path}/${collection}`, { metadata: { name: "a" }, ...data("one") });
    await api.patch(one, data("two"));
    await api.patch(one, { immutable: true });
    for (const change of [data("three"), { immutable: false }]) {
      await expect(api.patch(one, change)).rejects.toMatchObject({
        code: 422,
        message: expect.stringContaining("field is immutable when `immutable` is set"),
      });
    }
    await api.patch(one, { metadata: { labels: { still: "free" } } });
    expect(await api.get(one)).toMatchObject({ immutable: true, ...data("two") });
    await api.remove(one);
  }

  // Kubernetes: ConfigMap should be immutable if `immutable` field is set
  it("an immutable config map keeps its data", () => expectImmutable("configmaps"));

  // Kubernetes: Secrets should be immutable if `immutable` field is set
  it("an immutable secret keeps its data", () => expectImmutable("secrets"));
});
