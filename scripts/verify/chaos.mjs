// @ts-check
/**
 * `npm run verify -- chaos`: runs real members in network namespaces under faults, and checks everything that
 * their clients saw. This script creates the namespaces and starts `test/store/chaos/main.ts` in them.
 * The namespaces, their processes and their disks disappear when that program ends, even if it is
 * killed.
 */
import { prepare, root } from "../lib/prepare.mjs";
import { runInNamespaces } from "../lib/run-in-namespaces.mjs";

const HELP = `npm run verify -- chaos [flags]

  Runs real members of the store in network namespaces, with clients on all of them, and injects
  faults. Checks everything that the clients were told. Needs Linux, root, ip, nft and cc.

  --minutes N    duration of the faults after all members serve (default 5)
  --rounds N     run until each fault has struck N times, instead of --minutes
  --members N    cluster size: 3 or 5 (default 3)
  --faults A,B   use only these groups (process, network, clock, disk-errors, disk-lies,
                 storage-work, progress, service, versions) or names (kill-leader, clock/strobe, …)
  --list-faults  list all faults, and the faults that are not covered
  --seed N       seed that determines the conditions, the faults and their order (default: random)
  --plain        draw no conditions: fast links and disks, little data, and some hasty clients
  --rate N       client operations per second (default 150)
  --untimed      accept that writes resume later than three election timeouts after a fault
                 of the group progress has begun, and skip the part without faults, for a busy machine
  --json FILE    write the figures and violations to FILE
  --html FILE    write a page about the run to FILE
  --etcd-report DIR
                 write the history and the committed log to DIR, for the validator of etcd 3.6;
                 the clients then send only requests that its model has
  --no-build     use the existing build
  --keep         keep the history, trace, logs and data even without a violation

  The run prints a line for each fault: its number, its name, its duration, and the time until all
  members accepted writes again. The first violation ends the run. The same seed gives the same
  faults in the same order, but their effect may differ.

  Exit code: 0 no violation; 1 violations (all files are kept, and their folder is printed);
  2 the run could not start or finish.

Examples:
  npm run verify -- chaos --minutes 20
  npm run verify -- chaos --members 5 --faults network,kill-leader --seed 7
  npm run verify -- chaos --rounds 1 --html run.html
      each fault once, with a page
  npm run verify -- chaos --rounds 1 --faults lying-sync-everywhere
      must report a violation`;

const words = process.argv.slice(2);
if (words.includes("--help") || words.includes("-h")) {
  console.log(HELP);
  process.exit(0);
}
if (!words.includes("--no-build")) prepare();
// Imported after the installation, which links the packages.
const { missingForChaos } = await import("../../test/store/chaos/requirements.ts");
const missing = missingForChaos();
if (missing.length > 0) {
  console.error(`chaos: needs ${missing.join(", ")}; npm run tools installs programs on Debian`);
  process.exit(2);
}
const flags = words.filter((word) => word !== "--no-build");
process.exit(await runInNamespaces([`${root}test/store/chaos/main.ts`, ...flags]));
