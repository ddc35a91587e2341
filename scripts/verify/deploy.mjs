// @ts-check
/** `npm run verify -- deploy`: takes a Compose project to three servers, and through their failures. */
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";

const HELP = `npm run verify -- deploy [--verbose] [--json FILE] [STEP …]

  Deploys PostgreSQL, a migration, an API and nginx to bare servers with Debian 11, 12 and 13, made of namespaces.
  Then it releases under load, breaks releases, restarts, removes and loses servers, and upgrades from the last release.
  Each step prints its figures. Needs Linux, root and \`npm run tools\`. Takes about 45 minutes.

  STEP       a name from test/deploy/journey/steps.ts (default: all but year-…). The first step of its journey always runs
  year       year-1 to year-10: generated histories of 20 steps, as in simulate-year. They take hours
  --json     write the result of each step to FILE
  --verbose  print each command with its output, and each failed request`;

const { flags, words } = readCommandLine(
  HELP,
  { verbose: { type: "boolean" }, json: { type: "string" } },
  { mayHaveWords: true },
);
prepare();
// Imported after the installation, which links the packages.
const { openJourney } = await import("../../test/deploy/journey/open-journey.ts");
const { JOURNEYS, runStep } = await import("../../test/deploy/journey/steps.ts");
const { hasSites } = await import("../../test/deploy/support/site.ts");
const { hasDebianPrograms } = await import("../../test/support/debian-images.ts");
const { findTool } = await import("../../test/support/tools.ts");

const names = JOURNEYS.flatMap(({ steps }) => Object.keys(steps));
const unknown = words.find((word) => word !== "year" && !names.includes(word));
if (unknown !== undefined)
  exitWithUsageError(`unknown step ${unknown}, expected one of ${names.join(", ")}`);
if (!hasSites() || !hasDebianPrograms() || !findTool("pebble")) process.exit(2);
const isChosen = (/** @type {string} */ name) =>
  name.startsWith("year-") ? words.includes("year") : words.length === 0;
const chosen = new Set([...words, ...names.filter(isChosen)]);

let isInterrupted = false;
// The machines are still removed.
process.once("SIGINT", () => (isInterrupted = true));
const results = [];
for (const { versions, steps } of JOURNEYS) {
  if (isInterrupted || !Object.keys(steps).some((name) => chosen.has(name))) continue;
  const { journey, close } = await openJourney(
    (line) => flags.verbose && console.log(`  ${line}`),
    versions,
  );
  for (const [at, [name, step]] of Object.entries(steps).entries()) {
    if (!isInterrupted && (at === 0 || chosen.has(name)))
      results.push(await runStep(journey, name, step));
  }
  await close();
}
writeJson(flags.json, results);
const passed = results.filter(({ hasPassed }) => hasPassed).length;
console.log(`${passed} of ${results.length} steps passed`);
process.exitCode = passed === results.length && !isInterrupted ? 0 : 1;
