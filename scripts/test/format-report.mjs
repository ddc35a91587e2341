// @ts-check
/** The short report at the end of a test run. */

const SLOWEST_SHOWN = 3;
const SKIPPED_SHOWN = 10;

/**
 * Returns the report. Its last line is always `N passed, N failed, N skipped`.
 * @param {readonly import("./result-reporter.mjs").FileResult[]} files
 * @param {{ readonly seconds: number, readonly notRun?: string | undefined }} run
 */
export function formatReport(files, { seconds, notRun }) {
  const sum = (/** @type {"passed" | "failed" | "skipped"} */ outcome) =>
    files.reduce((total, file) => total + file[outcome], 0);
  const slowest = files
    .toSorted((one, other) => other.seconds - one.seconds)
    .slice(0, SLOWEST_SHOWN)
    .map((file) => `${file.path}: ${file.seconds.toFixed(0)} s`);
  const skipped = files
    .filter((file) => file.skipped > 0)
    .map((file) => `${file.path}: ${file.skipped}`);
  const hidden = skipped.splice(SKIPPED_SHOWN).length;
  return [
    ...section("Slowest files", slowest),
    ...section("Skipped", hidden > 0 ? [...skipped, `and ${hidden} more files`] : skipped),
    ...section(
      "Passed only when tried again",
      files.flatMap(({ retried }) => retried),
    ),
    ...section("Not run", notRun?.split("\n") ?? []),
    ...files.flatMap(({ failures }) => failures).map((failure) => `FAILED ${failure}`),
    `${files.length} files in ${seconds.toFixed(0)} s`,
    `${sum("passed")} passed, ${sum("failed")} failed, ${sum("skipped")} skipped`,
  ].join("\n");
}

/** @param {string} title @param {readonly string[]} lines */
function section(title, lines) {
  return lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
}
