import type { Container, PodSpec } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { oomScoreAdjust } from "./oom-score.ts";

const NODE_BYTES = 10 * 1024 ** 3;

function oomScoresOf(spec: PodSpec): readonly number[] {
  const all = [...(spec.initContainers ?? []), ...spec.containers];
  return all.map((container) => oomScoreAdjust({ metadata: {}, spec }, container, NODE_BYTES));
}

const containerRequesting = (name: string, memory?: string): Container => ({
  name,
  ...(memory === undefined ? {} : { resources: { requests: { memory } } }),
});

it("oomScoreAdjust() derives a container's score from its requests, as the kubelet does", () => {
  const whole = { cpu: "1", memory: "1Gi" };
  const guaranteed = { name: "a", resources: { limits: whole, requests: whole } };
  expect(oomScoresOf({ containers: [guaranteed] })).toEqual([-997]);
  expect(oomScoresOf({ containers: [containerRequesting("a")] })).toEqual([1_000]);
  expect(
    oomScoresOf({
      containers: [
        containerRequesting("a", "1Gi"),
        containerRequesting("b"),
        containerRequesting("c", "20Gi"),
      ],
    }),
  ).toEqual([900, 999, 3]);
  const critical = {
    containers: [containerRequesting("a")],
    priorityClassName: "system-node-critical",
  };
  expect(oomScoresOf(critical)).toEqual([-997]);
});

it("oomScoreAdjust() protects a sidecar at least as well as the main container", () => {
  const sidecar = { ...containerRequesting("proxy"), restartPolicy: "Always" };
  const containers = [containerRequesting("a", "1Gi"), containerRequesting("b", "2Gi")];
  expect(oomScoresOf({ initContainers: [sidecar], containers })).toEqual([900, 900, 800]);
});

it("oomScoreAdjust() divides pod-level requests among the containers", () => {
  const resources = { requests: { memory: "4Gi" } };
  expect(
    oomScoresOf({
      resources,
      containers: [containerRequesting("a", "2Gi"), containerRequesting("b")],
    }),
  ).toEqual([700, 900]);
});
