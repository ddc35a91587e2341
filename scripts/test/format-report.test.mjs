import { expect, it } from "vitest";
import { formatReport } from "./format-report.mjs";

const PASSED = { seconds: 1, passed: 2, failed: 0, skipped: 0, failures: [], retried: [] };

it("formatReport() lists skips, retries, tests not run and failures, then the counts", () => {
  const files = [
    { ...PASSED, path: "a", skipped: 3, retried: ["a > waits: too early"] },
    { ...PASSED, path: "b", seconds: 7, failed: 1, failures: ["b > adds: expected 2"] },
  ];
  expect(formatReport(files, { seconds: 8.4, notRun: "the long suites" })).toBe(`Slowest files:
  b: 7 s
  a: 1 s
Skipped:
  a: 3
Passed only when tried again:
  a > waits: too early
Not run:
  the long suites
FAILED b > adds: expected 2
2 files in 8 s
4 passed, 1 failed, 3 skipped`);
});
