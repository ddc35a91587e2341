// @ts-check
/** `npm run verify -- compare-etcdctl`: compares `sagong kv` with etcdctl on generated histories. */
import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { readCommandLine } from "../lib/command-line.mjs";
import { install } from "../lib/prepare.mjs";

const HELP = `npm run verify -- compare-etcdctl [--etcdctl FILE] [--histories N] [--seed N]

  Runs the same commands with sagong kv and with etcdctl, and compares exit codes, standard output,
  keys, leases, users and roles.

  --etcdctl FILE  path of etcdctl 3.7 or 3.4 (default: the installed one)
  --histories N   number of histories, each of 3 to 7 commands (default 2000)
  --seed N        seed of the first history; each further one has the next seed (default: random)

The exit code is 1 if a history differs.`;

const PROGRESS_HISTORIES = 100;

const { flags } = readCommandLine(HELP, {
  etcdctl: { type: "string", default: "etcdctl" },
  histories: { type: "whole", default: 2_000 },
  seed: { type: "whole", min: 0, default: randomInt(2 ** 31) },
});
install();
// Imported after the installation, which links the packages.
const { HistoryComparer } = await import("../../packages/cli/test/kv-histories/compare-history.ts");

// On a real disk, the stores' writes would take most of the time.
const folder = existsSync("/dev/shm") ? "/dev/shm" : undefined;
await using comparer = await HistoryComparer.start(flags.etcdctl, folder);
let differing = 0;
for (let done = 1; done <= flags.histories; done++) {
  const difference = await comparer.compare(flags.seed + done - 1);
  if (difference) {
    differing++;
    console.dir(difference, { depth: undefined, breakLength: 200, compact: 5 });
  }
  if (done % PROGRESS_HISTORIES === 0) console.error(`${done} histories, ${differing} differ`);
}
for (const name of [...comparer.counts.keys()].toSorted())
  console.log(`${comparer.counts.get(name)} × ${name}`);
console.log(`${differing} of ${flags.histories} histories from seed ${flags.seed} differ`);
process.exitCode = differing === 0 ? 0 : 1;
