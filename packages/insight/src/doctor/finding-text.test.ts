import { describe, expect, it } from "vitest";
import { findingsJson, findingsText, summaryText } from "./finding-text.ts";
import {
  okFinding,
  problemFinding,
  skippedFinding,
  untriedFinding,
  warningFinding,
} from "./finding.ts";

const FOREIGN = problemFinding(
  "runtime",
  "it says \u001b]0;title\u0007 \u009b2J \u202e\nok  runtime",
  "ls \u001b[2J",
);
const PRINTABLE = /^[\n -~]*$/;

describe("findingsText()", () => {
  it("escapes untrusted text, including line breaks", () => {
    const text = findingsText([FOREIGN], {});
    expect(text).toMatch(PRINTABLE);
    expect(text).toContain(String.raw`\u001b]0;title\u0007 \u009b2J \u202e ok  runtime`);
  });

  it("prints each fix command once, in a form that the user can run", () => {
    const findings = [
      problemFinding("ports", "a", "sagong stop"),
      warningFinding("ports", "b", "sagong stop"),
      warningFinding("disk", "c", "sagong stop"),
    ];
    const fixes = findingsText(findings, { npm_command: "exec", PATH: "node_modules/.bin" }).match(
      /Fix: .*/g,
    );
    expect(fixes).toEqual([
      "Fix: node_modules/.bin/sagong stop",
      "Fix: as for the one above",
      'Fix: as for "ports" above',
    ]);
  });
});

it("findingsJson() escapes untrusted text without changing its parsed value", () => {
  expect(findingsJson([FOREIGN])).toMatch(PRINTABLE);
  expect(JSON.parse(findingsJson([FOREIGN]))).toEqual({ ok: false, findings: [FOREIGN] });
});

it("summaryText() counts the findings that are not ok", () => {
  expect(summaryText([okFinding("dns", ""), warningFinding("dns", "", "")])).toBe(
    "No problem, 1 warning.\n",
  );
  expect(summaryText([FOREIGN, FOREIGN, skippedFinding("dns", "")])).toBe(
    "2 problems, 1 check skipped.\n",
  );
});

it('summaryText() does not say "No problem" if a check could not run', () => {
  expect(summaryText([untriedFinding("dns", ""), skippedFinding("firewall", "")])).toBe(
    "1 check could not run, 1 check skipped.\n",
  );
});

it("findingsJson() is not ok if a check could not run", () => {
  expect(JSON.parse(findingsJson([untriedFinding("dns", "")]))).toMatchObject({ ok: false });
  const harmless = [skippedFinding("dns", ""), warningFinding("dns", "", "")];
  expect(JSON.parse(findingsJson(harmless))).toMatchObject({ ok: true });
});
