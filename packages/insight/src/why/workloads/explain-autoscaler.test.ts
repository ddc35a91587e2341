import { DEPLOYMENTS, HORIZONTAL_POD_AUTOSCALERS, type KubeObject } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { CRASHING, NODE, READY, object, pod, sentencesOf } from "../testing/given-objects.ts";
import { explainFirstObject } from "../testing/why-of.ts";

it("explains what an autoscaler is missing", () => {
  const scaler = object(HORIZONTAL_POD_AUTOSCALERS, "web", {
    spec: { scaleTargetRef: { kind: "Deployment", name: "web" }, maxReplicas: 3 },
    status: {
      desiredReplicas: 0,
      conditions: [{ type: "ScalingActive", status: "False", message: "missing request for cpu" }],
    },
  });
  expect(explainFirstObject(HORIZONTAL_POD_AUTOSCALERS, { objects: [scaler] })).toMatchObject({
    text: "does not scale deployment/web: missing request for cpu",
    help: [
      "set resources.requests in all containers of deployment/web: utilization is a percentage of them",
    ],
  });
});

describe("an autoscaler whose target has no metrics", () => {
  const message =
    "unable to get metrics for resource cpu: no metrics returned from resource metrics API";
  const scaler = (said: string) =>
    object(HORIZONTAL_POD_AUTOSCALERS, "web", {
      spec: { scaleTargetRef: { kind: "Deployment", name: "web" }, maxReplicas: 3 },
      status: { conditions: [{ type: "ScalingActive", status: "False", message: said }] },
    });
  const deployment = object(DEPLOYMENTS, "web", {
    spec: { selector: { matchLabels: { app: "web" } } },
  });
  const running = { ...READY, containerStatuses: [{ name: "main", state: { running: {} } }] };
  const ask = (said: string, ...pods: readonly KubeObject[]) =>
    explainFirstObject(HORIZONTAL_POD_AUTOSCALERS, {
      objects: [scaler(said), deployment, NODE, ...pods],
    });

  it("blames the pods, not the metrics server, if no pod is running", () => {
    const answer = ask(message, pod("web-1", "web"));
    expect(sentencesOf(answer)).toEqual([
      "horizontalpodautoscaler/web does not scale deployment/web: none of its pods runs, and only running pods have metrics",
      "pod/web-1 keeps crashing: its container ended with exit code 1; restarted 2 times",
    ]);
    expect(answer.help).toBeUndefined();
  });

  it("points to the target if it has no pods", () => {
    const { text, help } = ask(message);
    expect(text).toContain("it has no pods");
    expect(help).toEqual(["sagong why deployment/web -n default"]);
  });

  it.each([
    ["a pod runs", message, running],
    [
      "the metrics API does not answer",
      "unable to fetch metrics from resource metrics API: not found",
      CRASHING,
    ],
  ])("suspects the metrics server if %s", (_, said, status) => {
    expect(ask(said, pod("web-1", "web", status)).help).toEqual([
      expect.stringContaining("there is no metrics server"),
    ]);
  });
});
