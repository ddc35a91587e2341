// @ts-check
/** `npm run verify -- compare-compose`: compares our model of Compose projects with `docker-compose config`. */
import { randomInt } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run verify -- compare-compose [--projects N] [--seed N] [--verbose] [FOLDER …]

  Reads projects with Sagong and with \`docker-compose config\`, and prints the differences that no
  warning names. Each FOLDER is one project. Without folders, the projects are generated.

  --projects N  number of generated projects (default 2000)
  --seed N      seed of the first project; each further project has the next one (default: random)
  --verbose     also print the projects that are refused, or that differ with a warning

The exit code is 1 if a project differs without a warning.`;

const { flags, words } = readCommandLine(
  HELP,
  {
    projects: { type: "whole", default: 2_000 },
    seed: { type: "whole", min: 0 },
    verbose: { type: "boolean" },
  },
  { mayHaveWords: true },
);
const wrong = words.find((path) => !statSync(path, { throwIfNoEntry: false })?.isDirectory());
if (wrong !== undefined) exitWithUsageError(`${wrong} is not a folder`);
const program = `${root}.tools/docker-compose`;
if (!existsSync(program))
  exitWithUsageError("there is no docker-compose: `npm run tools` installs it");
prepare();
// Imported after the installation, which links the packages.
const { compareFiles, compareFolder, VERDICTS } =
  await import("../../test/compose-config/compare-project.ts");
const { generateProject } = await import("../../test/compose-config/generate-project.ts");

const firstSeed = flags.seed ?? randomInt(2 ** 31);
const projects =
  words.length > 0
    ? words.map((name) => ({ name, compare: () => compareFolder(program, name) }))
    : Array.from({ length: flags.projects }, (_, index) => ({
        name: `seed ${firstSeed + index}`,
        compare: () => compareFiles(program, generateProject(firstSeed + index)),
      }));
/** @type {string[]} */
const verdicts = [];
for (const { name, compare } of projects) {
  const { verdict, details } = await compare();
  verdicts.push(verdict);
  if (verdict === "different" || (flags.verbose && verdict !== "same"))
    console.log([`${name}: ${verdict}`, ...details].join("\n  "));
}
console.log(`${projects.length} projects${words.length > 0 ? "" : ` from seed ${firstSeed}`}:`);
for (const [verdict, meaning] of Object.entries(VERDICTS))
  console.log(`${String(verdicts.filter((one) => one === verdict).length).padStart(7)} ${meaning}`);
process.exitCode = verdicts.includes("different") ? 1 : 0;
