/** Prints findings for a terminal or as JSON. Messages quote programs and servers, so both forms escape them. Pure. */
import { escapeLine, escapeText } from "@sagong/base";
import {
  padVisible,
  PLAIN,
  rewriteCommandHints,
  type Style,
  type StyleName,
} from "@sagong/base/terminal";
import { type Finding, hasPassed } from "./finding.ts";

type Environment = Readonly<Record<string, string | undefined>>;

const LEVEL_COLUMNS = 9;
const CHECK_COLUMNS = 17;
const MESSAGE_LENGTH_MAX = 1_000;
const LEVEL_STYLES: Readonly<Record<Finding["level"], StyleName>> = {
  ok: "good",
  skipped: "dim",
  warning: "warn",
  problem: "bad",
};

/** One line for each finding, and one for its fix. */
export function findingsText(
  findings: readonly Finding[],
  env: Environment,
  style: Style = PLAIN,
): string {
  const fixes = findings.map((finding) => ("fix" in finding ? finding.fix : undefined));
  const lines = findings.flatMap((finding, at) => {
    const { level, check, message } = finding;
    const short = message.replaceAll(/\s*\n\s*/g, " ").slice(0, MESSAGE_LENGTH_MAX);
    const head = `${padVisible(style[LEVEL_STYLES[level]](level), LEVEL_COLUMNS)}${check.padEnd(CHECK_COLUMNS)}${short}`;
    const fix = fixes[at];
    if (fix === undefined) return [head];
    const first = fixes.indexOf(fix);
    const command =
      first < at
        ? `as for ${findings[first]?.check === check ? "the one" : `"${findings[first]?.check}"`} above`
        : style.command(rewriteCommandHints(fix, env));
    return [head, `${" ".repeat(LEVEL_COLUMNS + CHECK_COLUMNS)}Fix: ${command}`];
  });
  return lines.map((line) => `${escapeLine(line)}\n`).join("");
}

/** Says "No problem" only if every check that applies has run. */
export function summaryText(findings: readonly Finding[], style: Style = PLAIN): string {
  const kinds = findings.map((one) => ("couldNotRun" in one ? "untried" : one.level));
  const count = (kind: (typeof kinds)[number], noun: string): readonly string[] => {
    const { length } = kinds.filter((one) => one === kind);
    const paint = style[LEVEL_STYLES[kind === "untried" ? "warning" : kind]];
    return length === 0 ? [] : [paint(`${length} ${noun.replace("(s)", length === 1 ? "" : "s")}`)];
  };
  const doubts = [...count("problem", "problem(s)"), ...count("untried", "check(s) could not run")];
  const verdict = doubts.length > 0 ? doubts : [style.good("No problem")];
  const others = [...count("warning", "warning(s)"), ...count("skipped", "check(s) skipped")];
  return `${[...verdict, ...others].join(", ")}.\n`;
}

export function findingsJson(findings: readonly Finding[], more: object = {}): string {
  const text = JSON.stringify({ ok: hasPassed(findings), findings, ...more }, undefined, 2);
  return `${escapeText(text)}\n`;
}
