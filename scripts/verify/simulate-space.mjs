// @ts-check
/** `npm run verify -- simulate-space`: fills and cures members on small simulated disks. */
import { readCommandLine } from "../lib/command-line.mjs";
import { install } from "../lib/prepare.mjs";

const HELP = `npm run verify -- simulate-space [flags]

  --seed N   first seed (default 1)
  --seeds K  number of consecutive seeds (default 200)`;

const { flags } = readCommandLine(HELP, {
  seed: { type: "whole", default: 1 },
  seeds: { type: "whole", default: 200 },
});

install();
// Imported after the installation, which links the packages.
const { simulateSpace } =
  await import("../../packages/robustness/src/simulation/simulate-space.ts");
let failed = 0;
for (let seed = flags.seed; seed < flags.seed + flags.seeds; seed++) {
  const { violations } = await simulateSpace({ seed });
  for (const { guarantee, text } of violations) console.log(`seed ${seed}: ${guarantee}: ${text}`);
  if (violations.length > 0) failed++;
}
console.log(`${flags.seeds} runs, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
