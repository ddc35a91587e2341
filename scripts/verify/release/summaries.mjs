// @ts-check
/** One line about the figures of each kind of step. */

/** @typedef {readonly { hasPassed: boolean }[]} Checks */

export const SUMMARIES = {
  /** @param {{ passed: number, skipped: number, failures: unknown[] }} figures */
  tests: ({ passed, failures, skipped }) =>
    listCounts({ passed, failed: failures.length, skipped }),
  /** @param {ReturnType<typeof import("../conformance/report.mjs").summarizeRows>} figures */
  e2e: ({ counts: { passed, explained, ...others } }) =>
    listCounts({ passed, "failed for a known reason": explained, ...others }),
  /** @param {{ seeds: number, operations: number, faults: number, violations: unknown[] }} figures */
  simulate: ({ seeds, operations, faults, violations }) =>
    listCounts({ seeds, operations, faults, violations: violations.length }),
  /** @param {{ operations: number, faults: number, violations: unknown[] }} figures */
  chaos: ({ operations, faults, violations }) =>
    listCounts({ operations, faults, violations: violations.length }),
  /** @param {Record<string, string>} verdicts */
  mutants: (verdicts) => {
    const all = Object.values(verdicts);
    return `${all.filter((verdict) => verdict === "caught").length} of ${all.length} caught`;
  },
  /** @param {{ checks: Checks }} figures */
  artifacts: ({ checks }) => countPassed(checks),
  deploy: countPassed,
  /** @param {{ faults?: unknown[], ledger?: { acknowledged: number }, problems: string[] }} figures */
  soak: ({ faults, ledger, problems }) =>
    listCounts({
      faults: faults?.length,
      "checked writes": ledger?.acknowledged,
      problems: problems.length,
    }),
  /** @param {{ days?: number, credentials?: unknown[], problems: string[] }} figures */
  longLife: ({ days, credentials, problems }) =>
    listCounts({ days, credentials: credentials?.length, problems: problems.length }),
};

/** Omits zeros. @param {Record<string, number | undefined>} counts */
function listCounts(counts) {
  return Object.entries(counts)
    .flatMap(([name, count]) => (count ? `${Math.round(count).toLocaleString("en")} ${name}` : []))
    .join(", ");
}

/** @param {Checks} checks */
function countPassed(checks) {
  return `${checks.filter(({ hasPassed }) => hasPassed).length} of ${checks.length} checks passed`;
}
