// @ts-check
/**
 * `npm run verify -- simulate-group`: simulates only the raft cores, in groups whose members are added,
 * removed and replaced, lose their disks and return. A run takes a millisecond. Exit code 1 if a
 * run breaks a rule.
 */
import { readCommandLine } from "../lib/command-line.mjs";
import { install } from "../lib/prepare.mjs";

const HELP = `npm run verify -- simulate-group [flags]

  --seed N       first seed (default 1)
  --seeds K      number of consecutive seeds (default 10000)
  --members M,…  initial sizes of the groups (default 2,3,5)
  --steps S      number of steps with faults in each run (default 1500)`;

const { flags } = readCommandLine(HELP, {
  seed: { type: "whole", default: 1 },
  seeds: { type: "whole", default: 10_000 },
  members: { type: "wholes", default: [2, 3, 5] },
  steps: { type: "whole", default: 1_500 },
});

process.exitCode = await main();

async function main() {
  const { seed, seeds, steps, members: sizes } = flags;
  install();
  // Imported after the installation, which links the packages.
  const { simulate } = await import("../../packages/raft/src/testing/index.ts");
  // Each run refuses dozens of proposals, and nobody reads the stack traces of these errors.
  Error.stackTraceLimit = 0;
  /** @type {Record<string, number>} */
  const totals = {};
  let failed = 0;
  for (let at = seed; at < seed + seeds; at++) {
    for (const members of sizes) {
      try {
        const report = simulate({ seed: at, members, steps, changes: true });
        for (const [what, count] of Object.entries(report)) {
          totals[what] = (totals[what] ?? 0) + count;
        }
      } catch (error) {
        failed++;
        const again = `--seed ${at} --seeds 1 --members ${members} --steps ${steps}`;
        console.log(`${String(error)}\n  again: npm run verify -- simulate-group ${again}`);
      }
    }
  }
  console.log(`${seeds * sizes.length} runs, ${failed} failed`);
  for (const [what, count] of Object.entries(totals)) console.log(`  ${what.padEnd(15)}${count}`);
  return failed === 0 ? 0 : 1;
}
