import type { UsageHistory, UsageSeries } from "@sagong/client/agent";
import { expect, it } from "vitest";
import { startOf, topOf, usageText } from "./chart-scale.ts";

const MINUTE_MS = 60_000;

function historyOf(
  used: UsageSeries,
  requested: UsageSeries = [],
  limit: UsageSeries = [],
): UsageHistory {
  const lines = { used, requested, limit };
  return { endMs: 60 * MINUTE_MS, stepMs: 10 * MINUTE_MS, cpu: lines, memory: lines };
}

it("formats amounts in the units of manifests", () => {
  expect([0, 0.44, 250, 1_000, 1_540].map((one) => usageText("cpu", one))).toEqual([
    "0",
    "0.4m",
    "250m",
    "1 core",
    "1.5 cores",
  ]);
  expect([2 ** 26, 3 * 2 ** 29].map((one) => usageText("memory", one))).toEqual(["64Mi", "1.5Gi"]);
});

it("makes room for a near request, but not for a limit that would flatten the curve", () => {
  expect(topOf("cpu", historyOf([100], [200], [4_000]))).toBeCloseTo(230);
});

it("begins one step before the first value", () => {
  expect(startOf(historyOf([null, null, null, 1, 1]))).toBe(40 * MINUTE_MS);
});
