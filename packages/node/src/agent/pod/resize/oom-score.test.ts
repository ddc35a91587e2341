import type { Container, PodSpec } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { oomScoreAdjust } from "./oom-score.js";

const NODE_BYTES = 10 * 1024 ** 3;

function scores(spec: PodSpec): readonly number[] {
  const all = [...(spec.initContainers ?? []), ...spec.containers];
  return all.map((container) => oomScoreAdjust({ metadata: {}, spec }, container, NODE_BYTES));
}

const asking = (name: string, memory?: string): Container => ({
  name,
  ...(memory === undefined ? {} : { resources: { requests: { memory } } }),
});

it("oomScoreAdjust() protects containers by their requests, as the kubelet does", () => {
  const whole = { cpu: "1", memory: "1Gi" };
  const guaranteed = { name: "a", resources: { limits: whole, requests: whole } };
  expect(scores({ containers: [guaranteed] })).toEqual([-997]);
  expect(scores({ containers: [asking("a")] })).toEqual([1_000]);
  expect(scores({ containers: [asking("a", "1Gi"), asking("b"), asking("c", "20Gi")] })).toEqual([
    900, 999, 3,
  ]);
  const critical = { containers: [asking("a")], priorityClassName: "system-node-critical" };
  expect(scores(critical)).toEqual([-997]);
});

it("oomScoreAdjust() protects a sidecar at least as well as the main container", () => {
  const sidecar = { ...asking("proxy"), restartPolicy: "Always" };
  const containers = [asking("a", "1Gi"), asking("b", "2Gi")];
  expect(scores({ initContainers: [sidecar], containers })).toEqual([900, 900, 800]);
});

it("oomScoreAdjust() divides pod-level requests among the containers", () => {
  const resources = { requests: { memory: "4Gi" } };
  expect(scores({ resources, containers: [asking("a", "2Gi"), asking("b")] })).toEqual([700, 900]);
});
