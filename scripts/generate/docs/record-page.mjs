// @ts-check
/** The page of the release record. It depends only on the record, so later commits do not change it. Pure. */
import { findAttempt, RECORD_PATH } from "../../verify/release/record.mjs";
import { STEPS } from "../../verify/release/steps.mjs";
import { SUMMARIES } from "../../verify/release/summaries.mjs";
import { GENERATED_NOTE, table } from "./markdown.mjs";

/** @typedef {import("../../verify/release/record.mjs").ReleaseRecord} ReleaseRecord */

/** @param {ReleaseRecord | undefined} record */
export function recordPage(record) {
  return [
    "# Release record",
    GENERATED_NOTE,
    "[`npm run verify -- release`](../contribute/verification.md#a-release) runs these steps. Each result is that of the commit in its row.\n" +
      "`npm run verify -- release --list` shows their commands, and which results are stale in your clone.",
    record ? describeRun(record) : "**No run is recorded yet.**",
    table(
      ["step", "status", "commit", "Node", "checks", "minutes:", "result"],
      STEPS.map((step) => rowOf(record, step)),
    ),
  ].join("\n\n");
}

/** @param {ReleaseRecord} record */
function describeRun(record) {
  const { attempts } = record;
  const passed = STEPS.filter(({ name }) => findAttempt(record, name)?.status === "passed");
  const programs = attempts.flatMap((one) => Object.entries(one.programs ?? {}));
  const list = (/** @type {string[]} */ texts) => [...new Set(texts)].join(", ") || "none";
  return [
    `${passed.length} of ${STEPS.length} steps passed, on ${list(attempts.map(({ startedAt }) => startedAt.slice(0, 10)))}.`,
    `The machine had ${list(attempts.map(({ machine }) => machine.replace(/, Node .*/, "")))}.`,
    `The other programs were ${list(programs.map((entry) => entry.join(" ")))}.`,
    `\`${RECORD_PATH}\` has each step's exact command and figures.`,
  ].join("\n");
}

/** @param {ReleaseRecord | undefined} record @param {(typeof STEPS)[number]} step */
function rowOf(record, { name, checks, summary }) {
  const attempt = findAttempt(record, name);
  if (!record || !attempt) return [`\`${name}\``, "did not run", "", "", checks, "", ""];
  const { status, commit, command, machine, seconds, figures, reason = "" } = attempt;
  const earlier = record.attempts.filter(
    (one) => one !== attempt && one.step === name && one.status === "failed",
  );
  const note = earlier.length > 0 ? `, failed ${earlier.length} × before` : "";
  return [
    `\`${name}\``,
    (status === "passed" ? status : `**${status}**`) + note,
    commit.slice(0, 9),
    (/\.tools\/node-(\d+)/.exec(command) ?? /Node (\d+)/.exec(machine))?.[1] ?? "",
    checks,
    seconds === undefined ? "" : (seconds / 60).toFixed(1),
    summary && figures ? SUMMARIES[summary](figures) : reason,
  ];
}
