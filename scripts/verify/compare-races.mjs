// @ts-check
/**
 * `npm run verify -- compare-races`: many clients write to few objects at once, on real
 * kube-apiservers and on Sagong's. The script starts its own processes on free loopback ports.
 */
import { writeFileSync } from "node:fs";
import { findKubeApiServer } from "./compare/find-kube-apiserver.mjs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- compare-races [--seeds N] [--seed N] [--race NAME] [--binary FILE] [--recorded] [--write]

  --seeds N       number of seeds (default: 20)
  --seed N        the first seed (default: 1)
  --race NAME     run only this race, for example evictions. Can be repeated
  --binary FILE   a kube-apiserver of release 1.34 (default: that of \`npm run tools\`)
  --recorded      start no kube-apiserver, and judge by its recorded answers alone
  --write         add the answers of kube-apiserver to the recorded ones

The exit code is 1 if Sagong loses a write, exceeds a limit, gives a kind of error that kube-apiserver
never gave, or gives other warnings.`;

const { flags } = readCommandLine(HELP, {
  seeds: { type: "whole", default: 20 },
  seed: { type: "whole", default: 1 },
  race: { type: "list" },
  binary: { type: "string" },
  recorded: { type: "boolean" },
  write: { type: "boolean" },
});
const binary = flags.recorded ? undefined : (flags.binary ?? findKubeApiServer());
if (binary === undefined && !flags.recorded)
  exitWithUsageError("no kube-apiserver: use `npm run tools`, --binary or --recorded");
prepare();
// Imported after the installation, which links the packages.
const { ANSWERS, findForeignErrors, RACES, readAnswers, runRaces, startServers } =
  await import("./compare/races/run-races.mjs");
const { askForWarnings } = await import("./compare/races/warning-cases.mjs");

const unknown = flags.race?.find((name) => !Object.hasOwn(RACES, name));
if (unknown)
  exitWithUsageError(`--race ${unknown}: expected one of ${Object.keys(RACES).join(", ")}`);

/** @param {string} name @param {string} [program] */
async function measure(name, program) {
  const { servers, stop } = await startServers(program);
  try {
    const results = [];
    for (let i = 0; i < flags.seeds; i++)
      results.push(await runRaces(servers, flags.seed + i, flags.race));
    const faults = results.flatMap((one) => one.faults);
    const errors = results.flatMap((one) => one.errors);
    const requests = results.reduce((sum, one) => sum + one.requests, 0);
    for (const fault of faults) console.log(`${name}: ${fault}`);
    const kinds = new Set(errors).size;
    console.log(`${name}: ${requests} requests, ${kinds} kinds of errors, ${faults.length} faults`);
    return { faults, errors, warnings: await askForWarnings(servers[0]) };
  } finally {
    await stop();
  }
}

const recorded = readAnswers();
const theirs = binary === undefined ? undefined : await measure("kube-apiserver", binary);
// On a busy machine, kube-apiserver's retries can outlast its timeout. That allows us no timeout.
const seen = (theirs?.errors ?? []).filter((error) => !error.includes(": 504 "));
const errors = [...new Set([...recorded.errors, ...seen])].toSorted();
const { warnings } = theirs ?? recorded;
if (flags.write) {
  const about =
    "Answers of kube-apiserver 1.34.3. Written by `npm run verify -- compare-races --write`.";
  writeFileSync(ANSWERS, `${JSON.stringify({ about, errors, warnings }, null, 2)}\n`);
}
const ours = await measure("sagong");
const differences = [
  ...findForeignErrors(ours.errors, errors).map((error) => `only Sagong answers ${error}`),
  ...Object.entries(ours.warnings).flatMap(([name, own]) => {
    const [right, given] = [warnings[name], own].map((list) => JSON.stringify(list));
    return right === given ? [] : `warnings for ${name}: ${right}, ours ${given}`;
  }),
];
for (const difference of differences) console.log(difference);
console.log(`${differences.length} differences`);
process.exit(ours.faults.length + differences.length === 0 ? 0 : 1);
