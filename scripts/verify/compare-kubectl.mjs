// @ts-check
/** `npm run verify -- compare-kubectl`: runs generated histories with kubectl and with our commands. */
import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run verify -- compare-kubectl [--histories N] [--seed N]

  Runs histories of apply, create, delete and get with kubectl, with Sagong, and with both in turn.
  Prints each history whose exit codes or stored objects differ, and then ends with exit code 1.

  --histories N  number of histories (default 2000)
  --seed N       seed of the first history; each further history has the next one (default: random)`;

const { flags } = readCommandLine(HELP, {
  histories: { type: "whole", default: 2_000 },
  seed: { type: "whole", min: 0 },
});
const kubectl = `${root}.tools/kubectl`;
if (!existsSync(kubectl)) exitWithUsageError("there is no kubectl: `npm run tools` installs it");
prepare();
// Imported after the installation, which links the packages.
const { runHistories } = await import("../../packages/cli/test/histories/run-histories.ts");

const firstSeed = flags.seed ?? randomInt(2 ** 30);
const seeds = Array.from({ length: flags.histories }, (_, index) => firstSeed + index);
const { steps, differences } = await runHistories(kubectl, seeds);
for (const difference of differences) console.log(difference);
for (const step of [...steps.keys()].toSorted())
  console.log(`${String(steps.get(step)).padStart(7)} ${step}`);
console.log(`${differences.length} of ${seeds.length} histories from seed ${firstSeed} differ`);
process.exitCode = differences.length > 0 ? 1 : 0;
