// @ts-check
/** `npm run verify -- deploy`: takes a Compose project to three servers, and through their failures. */
import { bundleProgram } from "../build/bundled-program.mjs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- deploy [--verbose] [STEP …]

  Deploys PostgreSQL, a migration, an API and nginx to three bare Debian servers, made of namespaces.
  Then it releases under load, breaks releases and loses servers. Each step prints its figures.
  Needs Linux, root, \`npm run tools\` and mmdebstrap. Takes about ten minutes.

  STEP       releases-under-load, one-line, broken-image, wrong-port, failing-migration, cut-connection,
             one-full-disk, full-disks, switched-off-server or destroyed-database (default: all). first-release always runs
  --verbose  print each command with its output, and each failed request`;

const { flags, words } = readCommandLine(
  HELP,
  { verbose: { type: "boolean" } },
  { mayHaveWords: true },
);
prepare();
await bundleProgram(); // The installed package is a bundle, too. It starts faster than the build.
// Imported after the build, which creates these modules.
const { openJourney } = await import("../../test/dist/deploy/journey/open-journey.js");
const { runStep, STEPS } = await import("../../test/dist/deploy/journey/steps.js");
const { hasSites } = await import("../../test/dist/deploy/support/site.js");
const { hasDebianPrograms } = await import("../../test/dist/support/debian-images.js");
const { findTool } = await import("../../test/dist/support/tools.js");

const unknown = words.find((word) => !Object.hasOwn(STEPS, word));
if (unknown !== undefined)
  exitWithUsageError(`unknown step ${unknown}, expected one of ${Object.keys(STEPS).join(", ")}`);
if (!hasSites() || !hasDebianPrograms() || !findTool("pebble")) process.exit(2);
const steps = Object.entries(STEPS).filter(
  ([name], at) => at === 0 || words.length === 0 || words.includes(name),
);

let isInterrupted = false;
// The machines are still removed.
process.once("SIGINT", () => (isInterrupted = true));
const { journey, close } = await openJourney((line) => flags.verbose && console.log(`  ${line}`));
let passed = 0;
for (const [name, step] of steps) {
  if (isInterrupted) break;
  if (await runStep(journey, name, step)) passed++;
}
await close();
console.log(`${passed} of ${steps.length} steps passed`);
process.exitCode = passed === steps.length ? 0 : 1;
