import { describe, expect, it } from "vitest";
import { startFailureDelayMs } from "./start-failure-backoff.ts";

describe("the backoff of failed starts", () => {
  it("starts at the first failure if no process was started", () => {
    const delays = [1, 2, 3, 20].map((failures) => startFailureDelayMs(failures));
    expect(delays).toEqual([10_000, 20_000, 40_000, 300_000]);
  });

  it("does not grow for configuration errors", () => {
    expect(startFailureDelayMs(20, "CreateContainerConfigError")).toBe(10_000);
  });
});
