/** PodDisruptionBudgets, and classes that pods refer to. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture, textAt } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";
import { pod, PODS } from "./objects.ts";

const CLASSES = "/apis/scheduling.k8s.io/v1/priorityclasses";

testKinds([
  {
    path: "/apis/policy/v1/namespaces/default/poddisruptionbudgets",
    object: { spec: { maxUnavailable: "25%", selector: { matchLabels: { app: "web" } } } },
    filled: {
      metadata: { generation: 1 },
      status: { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 },
    },
    row: ["N/A", "25%", 0],
    refused: [
      [{ spec: { minAvailable: 1 } }, "minAvailable and maxUnavailable cannot be both set"],
      [
        { spec: { maxUnavailable: "120%" } },
        'spec.maxUnavailable: Invalid value: "120%": must not be greater than 100%',
      ],
      [
        { spec: { unhealthyPodEvictionPolicy: "Never" } },
        'spec.unhealthyPodEvictionPolicy: Unsupported value: "Never": supported values: "AlwaysAllow", "IfHealthyBudget"',
      ],
    ],
    status: { currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed: 1, expectedPods: 2 },
  },
  {
    path: CLASSES,
    object: { value: 1000, description: "what pays" },
    filled: { metadata: { generation: 1 }, preemptionPolicy: "PreemptLowerPriority" },
    row: [1000, false, "PreemptLowerPriority"],
    refused: [
      [
        { value: 1_000_000_001 },
        "value: Forbidden: maximum allowed value of a user defined priority is 1000000000",
      ],
      [
        { metadata: { name: "system-mine" } },
        "metadata.name: Forbidden: priority class names with 'system-' prefix are reserved for system use only. error: system-mine is not a known system priority class",
      ],
    ],
    fixed: [
      [{ value: 5 }, "value: Forbidden: may not be changed in an update."],
      [
        { preemptionPolicy: "Never" },
        'preemptionPolicy: Invalid value: "Never": field is immutable',
      ],
    ],
  },
  {
    path: "/apis/node.k8s.io/v1/runtimeclasses",
    object: { handler: "runsc", overhead: { podFixed: { memory: "64Mi" } } },
    row: ["runsc"],
    refused: [[{ handler: "a b" }, 'handler: Invalid value: "a b": a lowercase RFC 1123 label']],
    fixed: [[{ handler: "runc" }, 'handler: Invalid value: "runc": field is immutable']],
  },
]);

describe("the priority of a pod", () => {
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
  });
  afterAll(() => server.close());

  const create = async (path: string, body: object) =>
    (await server.send({ method: "POST", path, body })).json();
  const createPod = async (name: string, spec: object) => {
    const made = pod(name) as { readonly spec: object };
    return create(PODS, { ...made, spec: { ...made.spec, ...spec } });
  };

  it("is the value of its class", async () => {
    await create(CLASSES, { metadata: { name: "high" }, value: 70, preemptionPolicy: "Never" });
    expect(await createPod("important", { priorityClassName: "high" })).toMatchObject({
      spec: { priority: 70, preemptionPolicy: "Never" },
    });
    expect(await createPod("wrong", { priorityClassName: "high", priority: 3 })).toMatchObject({
      code: 403,
      message:
        'pods "wrong" is forbidden: the integer value of priority (3) must not be provided in pod spec; priority admission controller computed 70 from the given PriorityClass name',
    });
  });

  it("is kept if an update omits it", async () => {
    const [path, method] = [`${PODS}/important`, "PATCH"];
    const headers = { "content-type": "application/merge-patch+json" };
    const body = { spec: { priority: null, preemptionPolicy: null } };
    expect((await server.send({ method, path, headers, body })).json()).toMatchObject({
      spec: { priority: 70, preemptionPolicy: "Never" },
    });
  });

  it("comes from the default class if the pod names no class, and only one default may exist", async () => {
    expect(at(await createPod("early", {}), "spec.priority")).toBe(0);
    const normal = { metadata: { name: "normal" }, value: 7, globalDefault: true };
    await create(CLASSES, normal);
    const second = { metadata: { name: "second" }, value: 8, globalDefault: true };
    await expect
      .poll(async () => textAt(await create(`${CLASSES}?dryRun=All`, second), "message"))
      .toBe(
        'priorityclasses.scheduling.k8s.io "second" is forbidden: PriorityClass normal is already marked as default. Only one default can exist',
      );
    expect(await createPod("late", {})).toMatchObject({
      spec: { priority: 7, priorityClassName: "normal" },
    });
  });
});
