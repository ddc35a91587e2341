// @ts-check
/** The report of a run: one row per test, and the printed table. Pure. */

/** @typedef {import("./junit.mjs").TestResult} TestResult */
/** @typedef {import("./exceptions.mjs").Exception} Exception */

/**
 * - `explained`: failed for a reason that is listed in `exceptions.mjs`.
 * - `left out`: not started, for a reason that is listed there.
 * - `hung`: interrupted at its time limit.
 * - `missing`: selected but not in the reports, because the run ended too early.
 * @typedef {(typeof ORDER)[number]} Verdict
 * @typedef {{ name: string, verdict: Verdict, seconds: number, reason: string }} Row
 */

/** Results that need attention are last, directly above the totals. */
const ORDER = /** @type {const} */ ([
  "passed",
  "skipped",
  "left out",
  "explained",
  "failed",
  "hung",
  "missing",
]);

/**
 * @param {readonly string[]} names of the selected tests
 * @param {ReadonlyMap<string, TestResult>} results
 * @param {(name: string) => Exception | undefined} findException
 * @returns {readonly Row[]}
 */
export function classifyResults(names, results, findException) {
  return names.map((name) => {
    const exception = findException(name);
    if (exception?.isLeftOut)
      return { name, verdict: "left out", seconds: 0, reason: exception.reason };
    const result = results.get(name);
    if (!result) return { name, verdict: "missing", seconds: 0, reason: "It did not run." };
    const { state, seconds, reason } = result;
    if (state === "failed" && exception !== undefined) {
      return { name, verdict: "explained", seconds, reason: exception.reason };
    }
    const unsaid = state === "skipped" ? "The report does not say why; the log does." : "";
    return { name, verdict: state, seconds, reason: reason || unsaid };
  });
}

/** @param {readonly Row[]} rows */
export function isConformant(rows) {
  return rows.every(({ verdict }) => !["failed", "hung", "missing"].includes(verdict));
}

/** @param {readonly Row[]} rows */
export function formatTable(rows) {
  const lines = ORDER.flatMap((verdict) =>
    rows.filter((row) => row.verdict === verdict).flatMap(formatRow),
  );
  const totals = ORDER.map((verdict) => ({
    verdict,
    count: rows.filter((row) => row.verdict === verdict).length,
  })).filter(({ verdict, count }) => count > 0 || verdict === "passed" || verdict === "failed");
  const sum = totals.map(({ verdict, count }) => `${count} ${verdict}`).join(", ");
  return [...lines, "", `${rows.length} tests: ${sum}`].join("\n");
}

/** Returns the number of tests by verdict, and the tests that ran and did not pass. @param {readonly Row[]} rows */
export function summarizeRows(rows) {
  const counts = ORDER.map((one) => [one, rows.filter(({ verdict }) => verdict === one).length]);
  return {
    counts: /** @type {Record<Verdict, number>} */ (Object.fromEntries(counts)),
    failures: rows.filter(({ verdict }) => ["explained", "failed", "hung"].includes(verdict)),
  };
}

/** @param {Row} row */
function formatRow({ name, verdict, seconds, reason }) {
  const line = `${verdict.padEnd(9)} ${seconds.toFixed(0).padStart(4)} s  ${name}`;
  return reason === "" ? [line] : [line, `${"".padEnd(18)}${reason}`];
}
