import type { Container, Pod, ResourceRequirements } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { requiredResizeAction, resourceAnnotations } from "./container-resources.ts";
import { containerLimits } from "./resource-limits.ts";

const podWith = (resources: ResourceRequirements): Pod => ({
  metadata: {},
  spec: { containers: [], resources },
});
const NODE = { allocatable: { memory: "1Gi" } };
const free: Container = { name: "free" };
const bound: Container = { name: "bound", resources: { limits: { cpu: "50m", memory: "1Mi" } } };

it("a container without limits uses its pod's limits, also after a resize", () => {
  const before = podWith({ limits: { cpu: "200m", memory: "2Mi" } });
  const after = podWith({ limits: { cpu: "100m", memory: "2Mi" } });
  expect(containerLimits(before, free, NODE)).toMatchObject({
    cpuMilli: 200,
    memoryBytes: 2 * 1024 ** 2,
  });
  expect(containerLimits(before, bound, NODE)).toMatchObject({
    cpuMilli: 50,
    memoryBytes: 1024 ** 2,
  });
  const resize = (container: Container) =>
    requiredResizeAction(after, container, { annotations: resourceAnnotations(before, container) });
  expect(resize(free)).toBe("update");
  const resizePolicy = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
  expect(resize({ ...free, resizePolicy })).toBe("restart");
  expect(resize(bound)).toBeUndefined();
});

it("a container is not resized if an older agent started it without recording the pod's limits", () => {
  const pod = podWith({ limits: { cpu: "200m" } });
  expect(
    requiredResizeAction(pod, free, { annotations: { "sagong.dev/resources": "{}" } }),
  ).toBeUndefined();
});
