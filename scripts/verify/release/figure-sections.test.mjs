import { expect, it } from "vitest";
import { summarizeRows } from "../conformance/report.mjs";
import { chartFiles, figureSections } from "./figure-sections.mjs";

it("a section or chart is written only if all its steps have figures", () => {
  const figures = new Map([["conformance", suiteOf(["passed"])]]);
  expect(figureSections(figures, "abc")).toEqual({});
  expect(chartFiles(figures, {}).size).toBe(0);
});

it("a section names its commit and commands, and counts explained and missing tests as not passed", () => {
  const figures = new Map([
    ["conformance", suiteOf(["passed", "failed", "missing"])],
    ["wide", suiteOf(["passed", "explained", "explained", "explained", "skipped"])],
  ]);
  const sections = figureSections(figures, "abc");
  expect(sections["suites-summary"]).toMatch(/1 of 3 conf.*1 of 4 other/);
  expect(sections["suites"]).toContain("| 1 | failed: `<b> a` |\n| 3 | No cloud. |");
  expect(sections["suites"]).toMatch(
    /commit abc with `npm run verify -- conformance .*--suite wide/,
  );
});

/** @param {import("../conformance/report.mjs").Verdict[]} verdicts */
function suiteOf(verdicts) {
  return summarizeRows(
    verdicts.map((verdict) => ({ name: "<b>\na", verdict, seconds: 1, reason: "No cloud." })),
  );
}
