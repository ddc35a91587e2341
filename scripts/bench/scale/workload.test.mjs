// @ts-check
import { expect, test } from "vitest";
import { planApps } from "./workload.mjs";

test.each([1, 7, 2_999, 3_001, 150_000])("the apps have exactly %i pods", (pods) => {
  const apps = planApps(pods);
  expect(apps.reduce((sum, { replicas }) => sum + replicas, 0)).toBe(pods);
  expect(new Set(apps.map(({ name }) => name)).size).toBe(apps.length);
});
