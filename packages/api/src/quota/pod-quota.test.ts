import { expect, it } from "vitest";
import type { Pod } from "../gen/core-v1.ts";
import { POD_COUNTER } from "./pod-quota.ts";

const cpu = (amount: string) => ({ requests: { cpu: amount }, limits: { cpu: amount } });

/** Each container changes from the first amount to the second. */
function usageOf(changes: readonly (readonly [string, string])[], reason?: string): unknown {
  const containers = changes.map(([, to], i) => ({ name: `c${i}`, resources: cpu(to) }));
  const containerStatuses = changes.map(([from], i) => ({ name: `c${i}`, resources: cpu(from) }));
  const conditions = reason ? [{ type: "PodResizePending", status: "True", reason }] : [];
  const pod = { metadata: {}, spec: { containers }, status: { containerStatuses, conditions } };
  const usage = POD_COUNTER.usageOf(pod as Pod, 0);
  return [usage["requests.cpu"], usage["limits.cpu"]];
}

it("a pod in a resize uses the larger of its old and new totals", () => {
  const swapped = [
    ["1", "3"],
    ["3", "1"],
  ] as const;
  expect(usageOf(swapped)).toEqual(["4", "4"]);
  expect(usageOf([["1", "2"]])).toEqual(["2", "2"]);
  expect(usageOf([["2", "1"]])).toEqual(["2", "2"]);
  expect(usageOf([["1", "9"]], "Infeasible")).toEqual(["1", "1"]);
});
