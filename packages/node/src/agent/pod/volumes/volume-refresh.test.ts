import { expect, it } from "vitest";
import { volumeRefreshAtMs } from "./volume-refresh.ts";

const pod = { metadata: {}, spec: { containers: [], volumes: [{ name: "config" }] } };

it("updates volumes every minute, until the pod has ended or is deleted", () => {
  const preparedAtMs = 5_000;
  expect(volumeRefreshAtMs(pod, { preparedAtMs })).toBe(65_000);
  const ended = { ...pod, status: { phase: "Succeeded" } };
  expect(volumeRefreshAtMs(ended, { preparedAtMs })).toBeUndefined();
  const deleted = { ...pod, metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } };
  expect(volumeRefreshAtMs(deleted, { preparedAtMs })).toBeUndefined();
  expect(volumeRefreshAtMs({ metadata: {} }, { preparedAtMs })).toBeUndefined();
});
