import { expect, it } from "vitest";
import { pullDecision, pullPolicy } from "./pull-policy.ts";

it.each([
  ["IfNotPresent", true, "use"],
  ["IfNotPresent", false, "pull"],
  ["Always", true, "pull"],
  ["Never", true, "use"],
  ["Never", false, "refuse"],
] as const)(
  "for the pull policy %s (image present: %s), the next step is %s",
  (policy, isPresent, step) => {
    expect(pullDecision(policy, isPresent)).toBe(step);
  },
);

it("pullPolicy() is Always for images without a fixed tag", () => {
  expect(pullPolicy({ name: "a", image: "nginx" })).toBe("Always");
  expect(pullPolicy({ name: "a", image: "nginx:1.27" })).toBe("IfNotPresent");
});
