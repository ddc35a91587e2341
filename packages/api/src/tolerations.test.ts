import { describe, expect, it } from "vitest";
import type { Pod, Toleration } from "./gen/core-v1.ts";
import { tolerates } from "./tolerations.ts";

const podWith = (...tolerations: Toleration[]): Pod => ({
  metadata: { name: "p" },
  spec: { containers: [], tolerations },
});

const TAINT = { key: "foo", value: "bar", effect: "NoSchedule" };

// The test cases of TestTolerationToleratesTaint (k8s.io/api/core/v1).
describe("tolerates()", () => {
  it.each<[string, Toleration, boolean]>([
    ["the same key, value and effect", { ...TAINT, operator: "Equal" }, true],
    ["no operator, which means Equal", TAINT, true],
    ["any effect", { key: "foo", operator: "Equal", value: "bar" }, true],
    ["any value", { key: "foo", operator: "Exists" }, true],
    ["any key", { operator: "Exists" }, true],
    ["any key of one effect", { operator: "Exists", effect: "NoSchedule" }, true],
    ["another effect", { ...TAINT, effect: "NoExecute" }, false],
    ["another value", { ...TAINT, value: "baz" }, false],
    ["no value", { key: "foo" }, false],
    ["another key", { key: "other", operator: "Exists" }, false],
    ["an unknown operator", { ...TAINT, operator: "Lt" }, false],
  ])("evaluates a toleration with %s", (_, toleration, expected) => {
    expect(tolerates(podWith(toleration), TAINT)).toBe(expected);
  });

  it("tolerates() is false without tolerations", () => {
    expect(tolerates(podWith(), TAINT)).toBe(false);
  });

  it("tolerates() is true if any toleration matches", () => {
    const tolerations = [
      { key: "other", operator: "Exists" },
      { key: "foo", operator: "Exists" },
    ];
    expect(tolerates(podWith(...tolerations), TAINT)).toBe(true);
  });
});
