/** The lines of `sagong why` before and after the problems. Pure. */
import { escapeLine, formatCount } from "@sagong/base";
import { explanationText, type ExplanationView, withOwnNamespace } from "@sagong/insight/text";
import { type Answer, findDoubts, findNotes, NOT_EXAMINED } from "@sagong/insight/why";

const MAX_NOTES = 5;
const MAX_LOG_GAPS = 2;

/** One cause often hides many logs, and their list would push the problems off the screen. */
export function gapsText(gaps: readonly string[]): string {
  const more = gaps.filter((one) => one.startsWith("the log of ")).slice(MAX_LOG_GAPS);
  return [
    ...gaps.filter((one) => !more.includes(one)),
    ...(more.length > 0 ? [formatCount(more.length, "more log")] : []),
  ]
    .map((one) => `Not checked: ${escapeLine(one)}\n`)
    .join("");
}

/** Calls objects healthy only if the answer has no gap. */
export function healthySummary(
  answers: readonly Answer[],
  gaps: readonly string[],
  view: ExplanationView,
): string {
  const hasGaps = gaps.length > 0;
  if (answers.length === 0)
    return hasGaps ? "No objects found in what could be read.\n" : "No objects found.\n";
  const healthy = answers.filter(({ isWell }) => isWell);
  const count = healthy.length;
  if (answers.length === 1 || count === 0) return "";
  const section = (title: string, found: readonly Answer[]): string =>
    found.length === 0
      ? ""
      : `${title}\n${found.map((one) => explanationText(withOwnNamespace(one), view)).join("")}\n`;
  const doubts = section("This may be intended:", findDoubts(healthy));
  const notes = findNotes(healthy);
  const part = notes.length > MAX_NOTES ? ` (the latest ${MAX_NOTES} of ${notes.length})` : "";
  const remarks =
    doubts + section(`Ready after a recent change${part}:`, notes.slice(0, MAX_NOTES));
  const limits = `Not examined: ${NOT_EXAMINED}.\nTo search the logs of a workload, ask about it.\n`;
  if (count < answers.length) {
    const others = hasGaps
      ? `No problem found in ${count} more, but the check is incomplete.`
      : `${count === 1 ? "1 more is" : `${count} more are`} healthy.`;
    return `\n${remarks}${others}\n${limits}`;
  }
  const found = `No ${doubts ? "certain problem" : "problem found"} in ${count} objects`;
  if (hasGaps) return `${remarks}${found}, but the check is incomplete.\n${limits}`;
  return `${remarks}${remarks ? found : `All ${count} objects are healthy`}.\n${limits}`;
}
