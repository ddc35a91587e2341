import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture, textAt } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";

const V1 = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers";
const V2 = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
const TARGET = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
const MEMORY = {
  type: "Resource",
  resource: { name: "memory", target: { type: "AverageValue", averageValue: "100Mi" } },
};
const CPU = {
  type: "Resource",
  resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 60 } },
};
const QUEUE = {
  type: "External",
  external: {
    metric: { name: "queue", selector: { matchLabels: { of: "web" } } },
    target: { type: "Value", value: "30" },
  },
};

testKinds([
  {
    path: V2,
    object: { spec: { scaleTargetRef: TARGET, maxReplicas: 3, metrics: [MEMORY, CPU, QUEUE] } },
    filled: { spec: { minReplicas: 1 }, status: { desiredReplicas: 0 } },
    row: ["Deployment/web", "memory: <unknown>/100Mi, cpu: <unknown>/60% + 1 more...", "1", 3, 0],
    refused: [
      [
        { spec: { minReplicas: 5 } },
        "spec.maxReplicas: Invalid value: 3: must be greater than or equal to `minReplicas`",
      ],
      [
        { spec: { metrics: [{ type: "Pods" }] } },
        "spec.metrics[0].pods: Required value: must populate information for the given metric source",
      ],
      [
        { spec: { behavior: { scaleUp: { selectPolicy: "Fast" } } } },
        'spec.behavior.scaleUp.selectPolicy: Unsupported value: "Fast": supported values: "Disabled", "Max", "Min"',
      ],
    ],
    status: { currentReplicas: 2, desiredReplicas: 2 },
  },
  {
    path: V1,
    object: { spec: { scaleTargetRef: TARGET, maxReplicas: 3 } },
    filled: { spec: { minReplicas: 1, targetCPUUtilizationPercentage: 80 } },
    row: ["Deployment/web", "cpu: <unknown>/80%", "1", 3, 0],
    refused: [
      [{ spec: { maxReplicas: 0 } }, "spec.maxReplicas: Required value: must be set and greater"],
    ],
    status: { currentReplicas: 2, desiredReplicas: 2 },
  },
]);

describe("autoscalers of two versions", () => {
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
  });
  afterAll(() => server.close());

  const send = async (method: string, path: string, body?: unknown) =>
    (await server.send({ method, path, body })).json();

  it("keep v2-only fields in v1 annotations, even through a v1 update", async () => {
    const behavior = { scaleDown: { stabilizationWindowSeconds: 60 } };
    const spec = {
      scaleTargetRef: TARGET,
      maxReplicas: 3,
      metrics: [MEMORY, CPU, QUEUE],
      behavior,
    };
    const made = await send("POST", V2, { metadata: { name: "web" }, spec });
    const old = await send("GET", `${V1}/web`);
    expect(old).toMatchObject({
      apiVersion: "autoscaling/v1",
      spec: { scaleTargetRef: TARGET, maxReplicas: 3, targetCPUUtilizationPercentage: 60 },
    });
    expect(old["spec"]).not.toHaveProperty("metrics");
    const metrics = at(old, "metadata.annotations") as Readonly<Record<string, string>>;
    expect(JSON.parse(metrics["autoscaling.alpha.kubernetes.io/metrics"] ?? "")).toEqual([
      { type: "Resource", resource: { name: "memory", targetAverageValue: "100Mi" } },
      {
        type: "External",
        external: {
          metricName: "queue",
          metricSelector: { matchLabels: { of: "web" } },
          targetValue: "30",
        },
      },
    ]);
    const more = { ...(old["spec"] as object), maxReplicas: 4 };
    await send("PUT", `${V1}/web`, { ...old, spec: more });
    const now = await send("GET", `${V2}/web`);
    expect(now["spec"]).toEqual({
      ...(made["spec"] as object),
      maxReplicas: 4,
      metrics: [MEMORY, QUEUE, CPU],
    });
    expect(at(now, "metadata.annotations")).toBeUndefined();
  });

  it("appear as one object in watches, and as one resource in the list of all resources", async () => {
    const watch = await server.open({
      path: `${V2}?watch=true&fieldSelector=metadata.name%3Dseen`,
    });
    const spec = { scaleTargetRef: TARGET, maxReplicas: 3 };
    await send("POST", V1, { metadata: { name: "seen" }, spec });
    expect(await watch.next()).toMatchObject({
      type: "ADDED",
      object: { apiVersion: "autoscaling/v2", spec: { metrics: [{ resource: { name: "cpu" } }] } },
    });
    watch.stop();
    const resources = await server.cluster.client.resources();
    const own = resources.filter(({ resource }) => resource === "horizontalpodautoscalers");
    expect(own.map(({ version }) => version)).toEqual(["v2"]);
    const group = await send("GET", "/apis/autoscaling");
    expect(at(group, "preferredVersion.version")).toBe("v2");
    expect(at(group, "versions.1.groupVersion")).toBe("autoscaling/v1");
  });

  it("report which v1 annotation cannot be parsed", async () => {
    const name = "autoscaling.alpha.kubernetes.io/metrics";
    const metadata = { name: "bad", annotations: { [name]: "[" } };
    const spec = { scaleTargetRef: TARGET, maxReplicas: 3 };
    const answer = await send("POST", V1, { metadata, spec });
    expect(textAt(answer, "message")).toBe(
      `metadata.annotations[${name}]: expected JSON, found "["`,
    );
  });
});
