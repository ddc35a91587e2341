import { seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { randomPauseMs, randomBetween, shuffle, pickWeighted } from "./random-choices.ts";

const DRAWS = 20_000;

describe("weighted()", () => {
  it("picks names in proportion to their weights, and never picks a name with weight 0", () => {
    const random = seededRandom(1);
    const counts = { a: 0, b: 0, never: 0 };
    for (let i = 0; i < DRAWS; i++) counts[pickWeighted(random, { a: 3, b: 1, never: 0 })]++;
    expect(counts.never).toBe(0);
    expect(counts.a / DRAWS).toBeCloseTo(0.75, 1);
  });
});

describe("between()", () => {
  it("returns values in the range, including both bounds", () => {
    const random = seededRandom(2);
    const drawn = new Set(Array.from({ length: 1_000 }, () => randomBetween(random, [-1, 2])));
    expect([...drawn].toSorted((a, b) => a - b)).toEqual([-1, 0, 1, 2]);
  });
});

describe("randomPauseMs()", () => {
  it("has the given mean and an upper bound", () => {
    const random = seededRandom(3);
    const waits = Array.from({ length: DRAWS }, () => randomPauseMs(random, 100));
    expect(Math.max(...waits)).toBeLessThanOrEqual(800);
    const mean = waits.reduce((sum, ms) => sum + ms, 0) / DRAWS;
    expect(mean).toBeGreaterThan(95);
    expect(mean).toBeLessThan(105);
  });
});

describe("shuffled()", () => {
  it("keeps each item once, and produces every order", () => {
    const random = seededRandom(4);
    const orders = new Set(
      Array.from({ length: 500 }, () => shuffle(random, ["a", "b", "c"]).join(" ")),
    );
    expect(orders.size).toBe(6);
    for (const order of orders) expect(order.split(" ").toSorted()).toEqual(["a", "b", "c"]);
  });
});
