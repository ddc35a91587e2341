import { expect, it } from "vitest";
import { positionOf, sliderRange } from "./slider-range.ts";

const MINUTE_MS = 60_000;
const NOW_MS = 1_000 * MINUTE_MS;

it("sliderRange() steps by seconds for a short history, and by minutes for a long one", () => {
  expect(sliderRange(NOW_MS - 30_500, NOW_MS)).toEqual({ min: -30, step: 1 });
  expect(sliderRange(NOW_MS - 100.5 * MINUTE_MS, NOW_MS)).toEqual({ min: -6_000, step: 60 });
  expect(sliderRange(NOW_MS + 500, NOW_MS)).toEqual({ min: -1, step: 1 });
});

it("positionOf() clamps a past time to the range from the start to one step before now", () => {
  const range = sliderRange(NOW_MS - 100 * MINUTE_MS, NOW_MS);
  expect(positionOf(NOW_MS - 2 * MINUTE_MS - 9_000, NOW_MS, range)).toBe(-120);
  expect(positionOf(NOW_MS - 1_000, NOW_MS, range)).toBe(-60);
  expect(positionOf(NOW_MS - 200 * MINUTE_MS, NOW_MS, range)).toBe(-6_000);
});
