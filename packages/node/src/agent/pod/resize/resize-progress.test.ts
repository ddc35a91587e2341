import type { Container, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import type { ContainerState } from "../../runtime/model/container-state.ts";
import { planPod } from "../plan-pod-actions.ts";
import type { PodObservation } from "../pod-observation.ts";
import { podStatus } from "../pod-status.ts";
import { observePod } from "../testing/observe-pod.ts";
import { resourceAnnotations } from "./container-resources.ts";
import { isResizeInProgress } from "./resize-progress.ts";
import { podLimits } from "./resource-limits.ts";

const CONTEXT = { hostIp: "127.0.0.1", scheme: "process" };
const main: Container = { name: "main" };
const other: Container = { name: "other" };

const podOf = (spec: PodSpec): Pod => ({ metadata: { name: "a" }, spec });

const podLimitedTo = (memory: string, more: Partial<PodSpec> = {}): Pod =>
  podOf({ containers: [main], resources: { limits: { memory } }, ...more });

/** Returns the state of a container that got its resources from `pod`. */
function stateOf(pod: Pod, container: Container, phase: "running" | "exited"): ContainerState {
  const { name } = container;
  const annotations = resourceAnnotations(pod, container);
  const place = { id: name, sandboxId: "s", logPath: "", createdAtMs: 0, startedAtMs: 0 };
  const end = { exitCode: 0, finishedAtMs: 0, reason: undefined, message: undefined };
  return { ...place, ...end, name, image: "", attempt: 0, phase, annotations };
}

it("the status has the totals of a pod without pod-level resources", () => {
  const requests = { cpu: "10m", memory: "1Mi" };
  const containers = [
    { ...main, resources: { requests, limits: { cpu: "20m", memory: "2Mi" } } },
    { ...other, resources: { requests, limits: { cpu: "30m" } } },
  ];
  const status = podStatus(observePod(podOf({ containers })), CONTEXT);
  const total = { cpu: "20m", memory: "2Mi" };
  expect(status.allocatedResources).toEqual(total);
  expect(status.resources).toEqual({ requests: total, limits: { cpu: "50m" } });
});

it("a missing pod-level limit is the total of the containers' limits", () => {
  const containers = [main, other].map((one) => ({
    ...one,
    resources: { limits: { cpu: "10m" } },
  }));
  const pod = podOf({ containers, resources: { requests: { cpu: "1" } } });
  expect(podLimits(pod)).toEqual({ cpuShares: 1_024, cpuMilli: 20 });
});

it("a failed resize keeps the old resources in the status, and reports the error", () => {
  const [before, after] = [podLimitedTo("8Mi"), podLimitedTo("1Ki")];
  const containers = [stateOf(before, main, "running")];
  const reported = podStatus(observePod(before, { containers }), CONTEXT);
  const failed = observePod(after, { containers, reported, resizeError: "below current usage" });
  const { resources, conditions = [] } = podStatus(failed, CONTEXT);
  expect(resources).toEqual({ limits: { memory: "8Mi" } });
  expect(conditions.find(({ type }) => type === "PodResizeInProgress")).toMatchObject({
    reason: "Error",
    message: "below current usage",
  });
});

/** Observes a pod-level resize that has reached the main container, but not the other one. */
function observeResize(more: Partial<PodSpec>, phase: "running" | "exited"): PodObservation {
  const [before, after] = [podLimitedTo("8Mi", more), podLimitedTo("9Mi", more)];
  const containers = [stateOf(after, main, "running"), stateOf(before, other, phase)];
  return observePod(after, { containers });
}

it("a finished init container does not delay a resize", () => {
  expect(isResizeInProgress(observeResize({ initContainers: [other] }, "exited"))).toBe(false);
});

it("an ephemeral container gets the new pod-level limits", () => {
  const observation = observeResize({ ephemeralContainers: [other] }, "running");
  expect(isResizeInProgress(observation)).toBe(true);
  expect(planPod(observation).actions).toMatchObject([
    { kind: "resize-container", containerId: "other" },
  ]);
});
