// @ts-check
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Histogram } from "../store/load/histogram.mjs";
import { median, quantile, ratioOf } from "./statistics.mjs";

describe("median()", () => {
  it("returns the middle known value, or the mean of the two middle ones", () => {
    expect(median([3, 1, 2])).toBe(2);
    expect(median([4, 1, 3, 2])).toBe(2.5);
    expect(median([Number.NaN, 7])).toBe(7);
    expect(median([])).toBeNaN();
  });
});

describe("quantile()", () => {
  it("returns the smallest value that the given fraction does not exceed", () => {
    const values = Array.from({ length: 100 }, (_, i) => 100 - i);
    expect(quantile(values, 0.5)).toBe(50);
    expect(quantile(values, 0.99)).toBe(99);
    expect(quantile(values, 1)).toBe(100);
    expect(quantile([], 0.5)).toBeNaN();
  });
});

describe("ratioOf()", () => {
  it("is above 1 if ours is better, whether higher or lower is better", () => {
    expect(ratioOf(300, 100, "more")).toBe(3);
    expect(ratioOf(5, 10, "less")).toBe(2);
  });
});

describe("Histogram", () => {
  it("quantile() is within 1 % of the exact value", async () => {
    const times = fc.array(fc.double({ min: 0.002, max: 100_000, noNaN: true }), { minLength: 1 });
    await fc.assert(
      fc.property(times, fc.constantFrom(0.01, 0.5, 0.9, 0.99, 1), (values, share) => {
        const histogram = new Histogram();
        for (const value of values) histogram.record(value);
        const exact = quantile(values, share);
        expect(Math.abs(histogram.quantile(share) - exact)).toBeLessThanOrEqual(exact * 0.0101);
      }),
    );
  });

  it("summary() has the exact mean and maximum, and NaN without values", () => {
    const histogram = new Histogram();
    expect(histogram.summary().p99Ms).toBeNaN();
    histogram.record(1);
    histogram.record(4, 2);
    expect(histogram.summary()).toMatchObject({ meanMs: 3, maxMs: 4 });
    expect(histogram.count).toBe(3);
  });
});
