/**
 * Finds the lines in a crashed program's log that explain the crash. Runtimes print the cause above
 * the stack trace and other details, so the last lines of a log are the least useful. Pure.
 */

/** Maximum number of lines, short enough to read at a glance. */
const MAX_LINES = 5;

/**
 * Returns the log's last lines, with stack traces removed. Starts at the first line that names an
 * error.
 */
export function errorCauseLines(log: readonly string[]): readonly string[] {
  const all = withoutStackTraces(log);
  if (all.length === 0) return log.filter((line) => line.trim() !== "").slice(-MAX_LINES);
  const last = all.findLastIndex((line) => ERROR.test(line));
  const isAtEnd = last >= 0 && all.slice(last + 1).every((line) => CONTINUED.test(line));
  const usage = all.findIndex((line) => /^Usage(?::| of )/i.test(line));
  // A program that refuses its arguments says why, and then prints its help.
  if (
    last < 0 &&
    usage > 0 &&
    usage < MAX_LINES &&
    all.slice(0, usage).some((line) => /\b(?:option|flag|argument)\b/.test(line))
  )
    return all.slice(0, usage);
  const tail = Math.max(0, all.length - MAX_LINES);
  const from = isAtEnd ? Math.min(last, tail) : tail;
  const told = all.slice(from, from + MAX_LINES);
  const first = told.findIndex((line) => ERROR.test(line));
  return first < 0 ? told : told.slice(findPositionAbove(told, first));
}

/** A line that continues the message above it, for example in a list of problems. */
const CONTINUED = /^[\s)\]}]/;
/**
 * A line that names an error: `TypeError: …`, `Error [ERR_X]: …`, `java.io.IOException: …`, Go's
 * `panic: …` and Java's `Exception in thread "main" …`.
 */
const ERROR =
  /^(?:[\w$.]*(?:Error|Exception|Rejection)(?: \[\w+\])?(?::|$)|panic: |fatal error: |Exception in thread )/;
const SYNTAX_ERROR = /^(?:Syntax|Indentation|Tab)Error\b/;
/** A position in the source: `/app/a.js:1` in Node.js, `File "/app/a.py", line 1` in Python. */
const PLACE = /^(?:\S.*:\d+|\s*File ".*", line \d+)$/;
const MARK = /^\s*[\^~]+\s*$/;

/** Lines of stack traces and other lines that every error has. */
const TRACE: readonly RegExp[] = [
  /^\s*$/,
  /^\s+at /, // Node.js and Java.
  /^\s*\.{3} \d+ (?:more|lines|common frames)/,
  /^npm notice\b/,
  /^Emitted 'error' event on .* at:$/,
  /^Node\.js v\d/,
  /^Traceback \(most recent call last\):$/,
  /^goroutine \d+ .*\[.*\]:$/,
  /^exit status \d+$/, // `go run`
];

function withoutStackTraces(log: readonly string[]): readonly string[] {
  const told: string[] = [];
  /** Marks the end of the part that is being skipped. */
  let end: RegExp | undefined;
  for (const [i, line] of log.entries()) {
    if (end?.test(line)) end = undefined;
    const cause = /^\s*(\[cause\]: .*)/.exec(line)?.[1];
    if (cause !== undefined) told.push(cause);
    else if (!end && !TRACE.some((trace) => trace.test(line)) && !isBoilerplate(log, i))
      told.push(line);
    end ??= traceEndPattern(line);
  }
  return told;
}

function traceEndPattern(line: string): RegExp | undefined {
  if (line.startsWith("Traceback ")) return /^\S/;
  if (/^goroutine \d/.test(line)) return /^$/;
  // The error's properties, as Node.js prints them.
  return /^\s+at .* \{$/.test(line) ? /^(?!\})\S/ : undefined;
}

function isBoilerplate(log: readonly string[], at: number): boolean {
  const [above = "", line = ""] = log.slice(Math.max(0, at - 1), at + 1);
  // For a missing module, Node.js lists all modules that require it. The first one is enough.
  return (REQUIRER.test(above) && REQUIRER.test(line)) || isSourceExcerpt(log, at);
}

const REQUIRER = /^- \//;

/**
 * Whether the line belongs to the source excerpt that Node.js prints above each error: the
 * position, the line and a mark below it.
 */
function isSourceExcerpt(log: readonly string[], at: number): boolean {
  const mark = log.slice(at, at + 3).findIndex((line) => MARK.test(line));
  const place = log.slice(Math.max(0, at + mark - 2), at + 1).find((line) => PLACE.test(line));
  if (mark < 0 || place === undefined) return false;
  if (place.startsWith("<")) return true; // The text that JSON.parse() got.
  const error = log.slice(at + mark + 1).find((line) => line.trim() !== "");
  return error === undefined || !SYNTAX_ERROR.test(error);
}

/**
 * Index of the source position printed above a syntax error. The position is as important as the
 * error itself.
 */
function findPositionAbove(told: readonly string[], at: number): number {
  if (!SYNTAX_ERROR.test(told[at] ?? "")) return at;
  const place = told.slice(0, at).findLastIndex((line) => PLACE.test(line));
  return place < 0 ? at : place;
}
