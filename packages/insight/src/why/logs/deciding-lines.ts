/** Chooses the lines of a crashed container's log that an answer quotes. Pure. */
import { errorCauseLines } from "@sagong/base";
import { isErrorLine } from "./error-tally.ts";

/** An error further from the end has probably not ended the program. */
const SEARCHED_LINES = 30;
const SHUTDOWN =
  /\b(?:shut(?:ting)? ?down|stopp(?:ing|ed)|clos(?:ing|ed)|drain|flush|(?:good)?bye)/i;

/** The end of the log. If that names no error, the last error or the line before a shutdown comes first. */
export function decidingLines(log: readonly string[]): readonly string[] {
  const last = errorCauseLines(log);
  if (last.length === 0 || last.some(isErrorLine)) return last;
  const end = log.filter((line) => /^\S/.test(line)).slice(-SEARCHED_LINES);
  const isOrderly = last.filter((line) => SHUTDOWN.test(line)).length > 1;
  const beforeShutdown = isOrderly
    ? end[end.findIndex((line) => SHUTDOWN.test(line)) - 1]
    : undefined;
  const deciding = end.findLast(isErrorLine) ?? beforeShutdown;
  if (deciding === undefined || last.includes(deciding)) return last;
  return isOrderly ? [deciding] : [deciding, ...last];
}
