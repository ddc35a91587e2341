import { describe, expect, it } from "vitest";
import { SandboxBackoff } from "./sandbox-backoff.ts";

describe("SandboxBackoff", () => {
  it("grows after each failure, up to a minute, and resets after a success", () => {
    const tries = new SandboxBackoff();
    const pauses = Array.from({ length: 7 }, () => {
      tries.recordFailure(1_000);
      return (tries.nextAtMs ?? 0) - 1_000;
    });
    expect(pauses).toEqual([2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000]);
    tries.recordSuccess();
    expect(tries.nextAtMs).toBeUndefined();
    tries.recordFailure(0);
    expect(tries.nextAtMs).toBe(2_000);
  });
});
