import { describe, expect, it } from "vitest";
import { simulateRebuilds } from "./simulate-rebuilds.ts";

const SEEDS = Array.from({ length: 12 }, (_, i) => i + 1);

describe("a state that is loaded from its database", () => {
  it.each(SEEDS)("a rebuilt state serves the same data as before, with seed %i", (seed) => {
    expect(simulateRebuilds(seed)).toBeUndefined();
  });
});
