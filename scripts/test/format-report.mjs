// @ts-check
/** The short reports at the end of one test run, and of many. */

const SLOWEST_SHOWN = 3;
const SKIPPED_SHOWN = 10;

/**
 * Returns the report. Its last line is always `N passed, N failed, N skipped`.
 * @param {readonly import("./result-reporter.mjs").FileResult[]} files
 * @param {{ readonly seconds: number, readonly seed: string, readonly notRun?: string | undefined,
 *   readonly logs?: string | undefined }} run
 */
export function formatReport(files, { seconds, seed, notRun, logs }) {
  const failures = files.flatMap((file) => file.failures);
  const sum = (/** @type {"passed" | "skipped"} */ outcome) =>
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
    ...section("Not run", notRun?.split("\n") ?? []),
    ...failures.map(({ name, message }) => `FAILED ${name}: ${message}`),
    ...(logs === undefined ? [] : [`Logs and the machine's load: ${logs}`]),
    `${files.length} files in ${seconds.toFixed(0)} s, with TEST_SEED=${seed}`,
    `${sum("passed")} passed, ${failures.length} failed, ${sum("skipped")} skipped`,
  ].join("\n");
}

/**
 * Lists the failures of several runs, the most frequent first.
 * @param {readonly import("./run-tests.mjs").Run[]} runs @returns {string}
 */
export function formatRanking(runs) {
  /** @type {Map<string, string[]>} */
  const linesByName = new Map();
  for (const { files, seed, logs } of runs) {
    for (const { name, message } of files.flatMap(({ failures }) => failures))
      linesByName.set(name, [
        ...(linesByName.get(name) ?? []),
        `seed ${seed}, ${logs}: ${message}`,
      ]);
  }
  return [
    ...[...linesByName]
      .toSorted(([, one], [, other]) => other.length - one.length)
      .flatMap(([name, lines]) => section(`${lines.length} × ${name}`, lines)),
    `${runs.filter(({ hasPassed }) => hasPassed).length} of ${runs.length} runs passed`,
  ].join("\n");
}

/** @param {string} title @param {readonly string[]} lines */
function section(title, lines) {
  return lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
}
