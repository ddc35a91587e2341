import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { meetsCondition, runInOrder } from "./service-order.ts";

describe("runInOrder()", () => {
  it("starts an item after the end of those that it follows, and the others side by side", async () => {
    const steps: string[] = [];
    const work = async (name: string): Promise<void> => {
      steps.push(`+${name}`);
      await setImmediate();
      steps.push(`-${name}`);
    };
    await runInOrder(
      ["api", "db", "cache"],
      (one, other) => one === "api" && other !== "api",
      work,
    );
    expect(steps).toEqual(["+db", "+cache", "-db", "-cache", "+api", "-api"]);
  });
});

describe("meetsCondition()", () => {
  it.each([
    [{ kind: "starting", isRunning: true }, "started", true],
    [{ kind: "starting", isRunning: true }, "ready", undefined],
    [{ kind: "healthy" }, "ready", true],
    [{ kind: "unhealthy", output: "" }, "ready", false],
    [{ kind: "running" }, "complete", undefined],
    [{ kind: "exited", exitCode: 0 }, "complete", true],
    [{ kind: "exited", exitCode: 1 }, "complete", false],
  ] as const)("judges %j under the condition %s as %s", (state, condition, isMet) => {
    expect(meetsCondition(state, condition)).toBe(isMet);
  });
});
