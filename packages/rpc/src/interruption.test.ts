import { describe, expect, it } from "vitest";
import { Interruption } from "./interruption.ts";

const never = new Promise<never>(() => {});

describe("Interruption", () => {
  it("waitFor() settles with the outcome of the promise", async () => {
    const interruption = new Interruption();
    expect(await interruption.waitFor(Promise.resolve(1))).toBe(1);
    await expect(interruption.waitFor(Promise.reject(new Error("broken")))).rejects.toThrow(
      "broken",
    );
    expect(await interruption.waitFor(Promise.resolve(2))).toBe(2);
  });

  it("waitFor() rejects the current wait and all later waits with the reason", async () => {
    const interruption = new Interruption();
    const present = interruption.waitFor(never);
    interruption.interrupt(new Error("stop"));
    interruption.interrupt(new Error("too late"));
    await expect(present).rejects.toThrow("stop");
    await expect(interruption.waitFor(Promise.resolve(1))).rejects.toThrow("stop");
    await expect(interruption.waitFor(Promise.reject(new Error("x")))).rejects.toThrow("stop");
  });
});
