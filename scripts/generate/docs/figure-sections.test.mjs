import { expect, it } from "vitest";
import { summarizeRows } from "../../verify/conformance/report.mjs";
import { STEPS } from "../../verify/release/steps.mjs";
import { chartFiles, figureSections } from "./figure-sections.mjs";

it("without a record, each section names a step that did not run, and no chart is drawn", () => {
  const notes = STEPS.map(({ name }) => `**Step \`${name}\` of the release record: did not run.**`);
  const paragraphs = Object.values(figureSections(undefined)).flatMap((one) => one.split("\n\n"));
  expect(notes).toEqual(expect.arrayContaining(paragraphs));
  expect(chartFiles(undefined).size).toBe(0);
});

it("a section shows that its step failed, and counts explained and missing tests as not passed", () => {
  const attempts = [
    attemptOf("conformance", "failed", ["passed", "failed", "missing"]),
    attemptOf("wide", "passed", ["passed", "explained", "explained", "explained", "skipped"]),
  ];
  const sections = figureSections({ attempts });
  expect(sections["suites-summary"]).toMatch(/`conformance`.*failed[^]*1 of 3 conf.*1 of 4 other/);
  expect(sections["suites"]).toContain("| 1 | failed: `<b> a` |\n| 3 | No cloud. |");
});

/**
 * @param {string} step @param {"passed" | "failed"} status
 * @param {import("../../verify/conformance/report.mjs").Verdict[]} verdicts
 */
function attemptOf(step, status, verdicts) {
  const rows = verdicts.map((verdict) => ({
    name: "<b>\na",
    verdict,
    seconds: 1,
    reason: "No cloud.",
  }));
  const figures = summarizeRows(rows);
  return { step, commit: "", status, startedAt: "", command: "", machine: "", figures };
}
