import type {
  HorizontalPodAutoscalerBehavior,
  HPAScalingPolicy,
} from "@sagong/api/gen/autoscaling-v2";
import { describe, expect, it } from "vitest";
import { limitReplicas, type ScalingHistory } from "./behavior.ts";

const NOW = Date.parse("2026-01-01T01:00:00Z");
type Past = readonly (readonly [secondsAgo: number, replicas: number])[];
const pastRecommendations = (entries: Past = []) =>
  entries.map(([seconds, replicas]) => ({ replicas, atMs: NOW - seconds * 1_000 }));

interface BehaviorCase {
  readonly current: number;
  readonly wanted: number;
  readonly recommended?: Past;
  readonly changes?: Past;
  readonly behavior?: HorizontalPodAutoscalerBehavior;
}

function runLimitReplicas({ current, wanted, recommended, changes, behavior }: BehaviorCase) {
  const history: ScalingHistory = {
    recommended: pastRecommendations(recommended),
    changes: pastRecommendations(changes),
  };
  const scaleTargetRef = { kind: "Deployment", name: "web" };
  const spec = { scaleTargetRef, minReplicas: 2, maxReplicas: 20, behavior };
  const { replicas, findings } = limitReplicas({ spec, history, current, wanted, nowMs: NOW });
  return [replicas, ...findings.map(({ status, reason }) => `${reason}=${status}`)];
}

const pods = (value: number, periodSeconds = 60): HPAScalingPolicy => {
  return { type: "Pods", value, periodSeconds };
};
const percent = (value: number, periodSeconds = 60): HPAScalingPolicy => {
  return { type: "Percent", value, periodSeconds };
};
const up = (policies: readonly HPAScalingPolicy[], selectPolicy = "Max", window = 0) => ({
  scaleUp: { stabilizationWindowSeconds: window, selectPolicy, policies },
  scaleDown: { selectPolicy: "Max", policies: [percent(100, 15)] },
});
const down = (policies: readonly HPAScalingPolicy[], selectPolicy = "Max") => ({
  scaleUp: { stabilizationWindowSeconds: 0, selectPolicy: "Max", policies: [pods(4, 15)] },
  scaleDown: { stabilizationWindowSeconds: 0, selectPolicy, policies },
});

const READY = "ReadyForNewScale=True";
const FREE = "DesiredWithinRange=False";

describe("limitReplicas() without a behaviour", () => {
  it.each([
    ["uses the desired count", { current: 4, wanted: 6 }, [6, READY, FREE]],
    ["at most doubles", { current: 6, wanted: 15 }, [12, READY, "ScaleUpLimit=True"]],
    ["scales up to four at once", { current: 2, wanted: 9 }, [4, READY, "ScaleUpLimit=True"]],
    ["respects the maximum", { current: 15, wanted: 25 }, [20, READY, "TooManyReplicas=True"]],
    ["respects the minimum", { current: 4, wanted: 1 }, [2, READY, "TooFewReplicas=True"]],
    [
      "does not scale down if more replicas were recommended in the last five minutes",
      { current: 8, wanted: 3, recommended: [[299, 8]] },
      [8, "ScaleDownStabilized=True", FREE],
    ],
    [
      "scales down after five minutes",
      { current: 8, wanted: 3, recommended: [[301, 8]] },
      [3, READY, FREE],
    ],
  ] satisfies [string, BehaviorCase, unknown[]][])("%s", (_name, given, expected) => {
    expect(runLimitReplicas(given)).toEqual(expected);
  });
});

describe("limitReplicas() with a behaviour", () => {
  const both = [pods(2), percent(100)];
  it.each([
    [
      "uses the policy that allows the largest change",
      { current: 5, wanted: 15, behavior: up(both) },
      [10, READY, "ScaleUpLimit=True"],
    ],
    [
      "uses the policy that allows the smallest change with Min",
      { current: 5, wanted: 15, behavior: up(both, "Min") },
      [7, READY, "ScaleUpLimit=True"],
    ],
    [
      "does not scale with Disabled",
      { current: 5, wanted: 15, behavior: up(both, "Disabled") },
      [5, READY, "ScaleUpLimit=True"],
    ],
    [
      "counts replicas added within the policy's period",
      {
        current: 5,
        wanted: 15,
        changes: [
          [61, 3],
          [30, 1],
        ],
        behavior: up([pods(2)]),
      },
      [6, READY, "ScaleUpLimit=True"],
    ],
    [
      "scales up only to the lowest recommendation in the window",
      { current: 5, wanted: 9, recommended: [[59, 6]], behavior: up([pods(9)], "Max", 60) },
      [6, "ScaleUpStabilized=True", FREE],
    ],
    [
      "removes no more replicas than the policies allow",
      { current: 10, wanted: 2, behavior: down([pods(1), percent(25)]) },
      [7, READY, "ScaleDownLimit=True"],
    ],
    [
      "removes the fewest replicas with Min",
      { current: 10, wanted: 2, behavior: down([pods(1), percent(25)], "Min") },
      [9, READY, "ScaleDownLimit=True"],
    ],
    [
      "defaults to a scale-down window of five minutes",
      { current: 8, wanted: 3, recommended: [[299, 7]], behavior: up(both) },
      [7, "ScaleDownStabilized=True", FREE],
    ],
  ] satisfies [string, BehaviorCase, unknown[]][])("%s", (_name, given, expected) => {
    expect(runLimitReplicas(given)).toEqual(expected);
  });
});
