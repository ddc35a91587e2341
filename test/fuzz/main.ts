/** The main program of `npm run fuzz`. Exit codes: 0 no finding, 1 findings, 2 it could not run. */
import { randomInt } from "node:crypto";
import { errorText } from "@sagong/base";
import { readCommandLine } from "../../scripts/lib/command-line.mjs";
import { SHORT_CASES } from "./all-targets.ts";
import { findingText, HEADING, resultRow } from "./report.ts";
import { type Finding, runTarget, targetModule } from "./run-target.ts";

const NAMES = Object.keys(SHORT_CASES);

const HELP = `npm run fuzz -- [flags] [TARGET …]

  Sends generated and damaged input to our parsers, one target after another. Default: all of
  ${NAMES.join(", ")}.

  --minutes N  wall time for each target (default 1 without --cases)
  --cases N    number of cases for each target
  --seed N     seed of the first case; each further case has the next one (default: random)`;

async function main(): Promise<number> {
  const { flags, words } = readCommandLine(
    HELP,
    {
      minutes: { type: "number" },
      cases: { type: "whole" },
      seed: { type: "whole", min: 0, default: randomInt(2 ** 40) },
    },
    { mayHaveWords: true },
  );
  const unknown = words.find((name) => !NAMES.includes(name));
  if (unknown)
    throw new Error(`there is no target ${unknown}, expected one of ${NAMES.join(", ")}`);
  const { seed, cases, minutes = cases === undefined ? 1 : undefined } = flags;
  console.log(`Cases from seed ${seed}\n${HEADING}`);
  let findings = 0;
  for (const name of words.length > 0 ? words : NAMES) {
    const onFinding = (finding: Finding): void => console.log(findingText(name, finding));
    const options = { seed, cases, minutes, isLong: true, onFinding };
    const result = await runTarget(targetModule(name), options);
    console.log(resultRow(name, result));
    findings += result.findings.length;
  }
  return findings === 0 ? 0 : 1;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`fuzz: ${errorText(error)}`);
  process.exitCode = 2;
}
