// @ts-check
/** `npm run verify -- simulate-year`: generated histories of a deployed project, in memory. */
import { readCommandLine } from "../lib/command-line.mjs";
import { install } from "../lib/prepare.mjs";

const HELP = `npm run verify -- simulate-year [flags]

  Draws changes of a Compose project, commands, interruptions and lost servers, and checks the promises of
  sagong deploy after each step. A failed history is shrunk, and printed with its commands.

  --seed N      first seed (default 1)
  --seeds K     number of histories (default 2000)
  --steps N     steps before the loss of files (default 8)
  --no-shrink   print only the broken promise of a failed history
  --verbose     print the commands of each history`;

const { flags } = readCommandLine(HELP, {
  seed: { type: "whole", default: 1 },
  seeds: { type: "whole", default: 2000 },
  steps: { type: "whole", default: 8 },
  "no-shrink": { type: "boolean" },
  verbose: { type: "boolean" },
});
install();
// Imported after the installation, which links the packages.
const { shrinkYear, simulateYear } = await import("../../test/deploy/year/simulate-year.ts");

let [count, failures, commands] = [0, 0, 0];
const stop = new AbortController();
// The figures are still printed.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stop.abort());
for (; count < flags.seeds && !stop.signal.aborted; count++) {
  const seed = flags.seed + count;
  const options = { seed, length: flags.steps };
  let result = await simulateYear(options);
  commands += result.trace.filter((entry) => entry.startsWith("$")).length;
  const shrinks = result.violations.length > 0 && !flags["no-shrink"];
  if (shrinks) result = await shrinkYear(options, result);
  if (shrinks || flags.verbose) console.log(result.trace.join("\n"));
  for (const { guarantee, text } of result.violations) {
    failures++;
    console.log(`seed ${seed} breaks ${guarantee}: ${text}`);
  }
}
const { user, system } = process.cpuUsage();
const seconds = Math.round((user + system) / 1e6);
console.log(
  `${count - failures} of ${count} histories kept all promises: ${commands} commands, ${seconds} s of CPU time`,
);
process.exitCode = failures === 0 && count === flags.seeds ? 0 : 1;
