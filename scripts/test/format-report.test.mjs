import { expect, it } from "vitest";
import { formatRanking, formatReport } from "./format-report.mjs";

const PASSED = { path: "a", seconds: 1, passed: 2, skipped: 0, failures: [] };
const ADDS = { name: "b > adds", message: "expected 2" };

it("formatReport() lists skips, tests not run, failures and logs, then the counts", () => {
  const files = [
    { ...PASSED, skipped: 3 },
    { ...PASSED, path: "b", seconds: 7, failures: [ADDS] },
  ];
  const run = { seconds: 8.4, seed: "5", notRun: "the long suites", logs: "/logs" };
  expect(formatReport(files, run)).toBe(`Slowest files:
  b: 7 s
  a: 1 s
Skipped:
  a: 3
Not run:
  the long suites
FAILED b > adds: expected 2
Logs and the machine's load: /logs
2 files in 8 s, with TEST_SEED=5
4 passed, 1 failed, 3 skipped`);
});

it("formatRanking() lists the most frequent failure first, with each seed", () => {
  const waits = { name: "a > waits", message: "too early" };
  const runs = [[waits, ADDS], [], [ADDS]].map((failures, seed) => ({
    hasPassed: failures.length === 0,
    files: [{ ...PASSED, failures }],
    seed: String(seed),
    logs: `/logs-${seed}`,
  }));
  expect(formatRanking(runs)).toBe(`2 × b > adds:
  seed 0, /logs-0: expected 2
  seed 2, /logs-2: expected 2
1 × a > waits:
  seed 0, /logs-0: too early
1 of 3 runs passed`);
});
