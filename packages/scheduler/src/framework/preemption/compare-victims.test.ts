import { describe, expect, it } from "vitest";
import type { PodInfo } from "../pod-info.ts";
import { podInfo, podOf } from "../../testing/cluster-objects.ts";
import { isLowerCost, type Losses, evictionCostOf } from "./compare-victims.ts";

let made = 0;
/**
 * Creates a pod that started in the given minute. Without `minute`, the pod has not started yet.
 */
const victim = (priority: number, minute?: number): PodInfo => {
  const pod = podOf(`p${made++}`, { spec: { priority } });
  const startTime = `2026-01-01T00:${String(minute).padStart(2, "0")}:00Z`;
  return podInfo(minute === undefined ? pod : { ...pod, status: { startTime } });
};
type Candidate = readonly [nodeName: string, losses: Losses];
const candidate = (nodeName: string, violations: number, ...pods: PodInfo[]): Candidate => [
  nodeName,
  evictionCostOf(pods, violations),
];

describe("isLowerCost()", () => {
  it.each<[string, Candidate[], string]>([
    [
      "violates the fewest budgets",
      [candidate("a", 1, victim(0)), candidate("b", 0, victim(9), victim(9))],
      "b",
    ],
    [
      "has the lowest maximum victim priority",
      [candidate("a", 0, victim(5)), candidate("b", 0, victim(4), victim(4), victim(4))],
      "b",
    ],
    [
      "has the smaller sum of priorities",
      [candidate("a", 0, victim(5), victim(4)), candidate("b", 0, victim(5), victim(3))],
      "b",
    ],
    [
      "has fewer victims, though their priorities are below 0",
      [candidate("a", 0, victim(-1), victim(-1)), candidate("b", 0, victim(-1))],
      "b",
    ],
    [
      "has the youngest of the highest-priority victims",
      [
        candidate("a", 0, victim(5, 10), victim(1, 40)),
        candidate("b", 0, victim(5, 20), victim(1, 1)),
      ],
      "b",
    ],
    [
      "has a victim that has not started",
      [candidate("a", 0, victim(5, 10)), candidate("b", 0, victim(5))],
      "b",
    ],
    ["comes first among equals", [candidate("a", 0, victim(5)), candidate("b", 0, victim(5))], "a"],
  ])("prefers the node that %s", (_, candidates, expected) => {
    const least = candidates.reduce((best, one) => (isLowerCost(one[1], best[1]) ? one : best));
    expect(least[0]).toBe(expected);
  });
});
