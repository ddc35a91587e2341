import { expect, it } from "vitest";
import { DeliveryTimes, timestampedData } from "./delivery-times.mjs";

const line = () =>
  `${JSON.stringify({ type: "ADDED", object: { kind: "ConfigMap", data: timestampedData("x") } })}\n`;

it("DeliveryTimes measures the age of events, even if a chunk ends within one", () => {
  const times = new DeliveryTimes(10);
  const read = times.createWatchReader();
  const text = Buffer.from(line() + line() + line());
  read(text.subarray(0, 100));
  read(text.subarray(100, 130));
  read(text.subarray(130));
  expect(times.count).toBe(3);
  expect(times.quantile(0.99)).toBeGreaterThanOrEqual(0);
  expect(times.quantile(0.99)).toBeLessThan(10_000);
  times.clear();
  expect(times.quantile(0.5)).toBeNaN();
});

it("DeliveryTimes rejects events without a timestamp", () => {
  const read = new DeliveryTimes(1).createWatchReader();
  expect(() => read(Buffer.from(`${JSON.stringify({ a: "b".repeat(40) })}\n`))).toThrow("no time");
});
