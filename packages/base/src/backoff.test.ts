import { describe, expect, it } from "vitest";
import { Backoff, backoffMs } from "./backoff.ts";

describe("backoff", () => {
  it("doubles up to the maximum, and starts again after a reset", () => {
    const backoff = new Backoff({ firstMs: 100, maxMs: 500 });
    expect(Array.from({ length: 5 }, () => backoff.nextMs())).toEqual([100, 200, 400, 500, 500]);
    backoff.reset();
    expect(backoff.nextMs()).toBe(100);
  });

  it("accepts a custom factor, and has no maximum by default", () => {
    expect(backoffMs({ firstMs: 1_000, factor: 1.5 }, 3)).toBe(2_250);
  });

  it("stays between the first delay and the maximum for any count", () => {
    const policy = { firstMs: 5, maxMs: 1_000 };
    expect([backoffMs(policy, 0), backoffMs(policy, 5_000)]).toEqual([5, 1_000]);
  });
});
