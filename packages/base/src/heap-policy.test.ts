import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { heapFlags } from "./heap-policy.ts";

const NONE = { commandLine: [], atStart: [] };

describe("heapFlags()", () => {
  it("returns only flags that this Node.js accepts", () => {
    const flags = ["store", "apiserver", "scheduler", "node", "start", "plan"]
      .map((command) => heapFlags([command], process.versions.node))
      .flatMap(({ commandLine, atStart }) => [...commandLine, ...atStart]);
    const result = spawnSync(process.execPath, [...flags, "--eval", "0"], { encoding: "utf8" });
    expect(result).toMatchObject({ status: 0, stderr: "" });
  });

  it("returns no flag for an unknown Node.js, or for a short command", () => {
    expect(heapFlags(["store"], "26.9.0")).not.toEqual(NONE);
    expect(heapFlags(["store"], "27.0.0")).toEqual(NONE);
    expect(heapFlags(["get", "pods"], "26.9.0")).toEqual(NONE);
  });

  it("omits the flags that the user has set, in any spelling", () => {
    const given =
      "--max_semi_space_size=64 --allocation-site-pretenuring --heap-growing-percent 20";
    expect(heapFlags(["apiserver"], "26.9.0", given)).toEqual({
      commandLine: ["--min-semi-space-size=1"],
      atStart: ["--external-memory-accounted-in-global-limit", "--no-sparkplug", "--expose-gc"],
    });
  });
});
