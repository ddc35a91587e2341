import { describe, expect, it } from "vitest";
import { simulateSpace } from "./simulate-space.ts";

describe("simulateSpace()", () => {
  it.each([14, 24, 56])("finds no violation with seed %i", async (seed) => {
    expect((await simulateSpace({ seed })).violations).toEqual([]);
  });
});
